#include "core/api/acl/acl_shapes.hpp"

#include <set>

#include <array>
#include <string_view>
#include <utility>

#include <boost/json/array.hpp>

#include "core/acl/policy.hpp"
#include "core/api/call.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

/// Converts names to link objects: with the key "Name", ["a"] becomes [{"Name": "a"}].
json::value links(const std::vector<std::string>& names, std::string_view key) {
  if (names.empty()) return nullptr;
  json::array out;
  for (const std::string& name : names) out.push_back(json::object{{key, name}});
  return out;
}

std::string link_member(const json::value& link, std::string_view key) {
  const auto* const object = link.if_object();
  const json::value* const found = object != nullptr ? member(*object, key) : nullptr;
  return found != nullptr && found->is_string() ? std::string(found->get_string()) : "";
}

// Go clients send an empty string for an unset duration.
void drop_empty_text(json::object& object, std::string_view name) {
  if (const json::value* const found = member(object, name); found != nullptr && found->is_string())
    if (found->get_string().empty()) object.erase(name);
}

json::value duration_json(Duration duration) {
  return json::string(duration == Duration{} ? "" : describe::duration_text(duration));
}

template <class Row>
std::expected<Row, std::string> read(const json::object& object) {
  auto row = describe::from_json<Row>(object);
  if (!row) return std::unexpected(row.error().text());
  return std::move(*row);
}

constexpr std::array leeways{"ExpirationLeeway", "NotBeforeLeeway", "ClockSkewLeeway"};

}  // namespace

json::value policy_json(const model::AclPolicy& policy, Shown shown) {
  json::value out = describe::to_json(policy);
  json::object& object = out.get_object();
  object["Hash"] = content_hash(policy);
  if (shown == Shown::in_list) {
    object.erase("Rules");
    return out;
  }
  const auto rules = acl::parse(policy.rules);
  object["RulesJSON"] = rules ? describe::to_json(*rules) : json::value(nullptr);
  return out;
}

json::value role_json(const model::AclRole& role) {
  json::value out = describe::to_json(role);
  out.get_object()["Policies"] = links(role.policies, "Name");
  out.get_object()["Hash"] = content_hash(role);
  return out;
}

json::value token_json(const state::State& state, const model::AclToken& token, Shown shown) {
  json::value out = describe::to_json(token);
  json::object& object = out.get_object();
  object["Hash"] = content_hash(token);
  object["ExpirationTTL"] = duration_json(token.expiration_ttl);
  json::array roles;
  for (const std::string& id : token.roles)
    if (const auto role = state.row<state::AclRoles>(id))
      roles.push_back(json::object{{"ID", role->id}, {"Name", role->name}});
  object["Roles"] = roles.empty() ? json::value(nullptr) : json::value(std::move(roles));
  if (shown == Shown::in_list) {
    object.erase("SecretID");
    object.erase("ExpirationTTL");
  }
  return out;
}

json::value auth_method_json(const model::AuthMethod& method, Shown shown) {
  json::value out = describe::to_json(method);
  json::object& object = out.get_object();
  object["Hash"] = content_hash(method);
  object["MaxTokenTTL"] = duration_json(method.max_token_ttl);
  if (shown == Shown::in_list) {
    json::object stub;
    for (const std::string_view name : {"Name", "Type", "Default", "Hash", "CreateIndex", "ModifyIndex"})
      stub[name] = object[name];
    return stub;
  }
  json::object& config = object["Config"].get_object();
  if (!method.config.oidc_client_secret.empty()) config["OIDCClientSecret"] = hidden_secret;
  if (const auto& assertion = method.config.oidc_client_assertion) {
    json::object& fields = config.at("OIDCClientAssertion").get_object();
    fields["ClientSecret"] = method.config.oidc_client_secret.empty() ? std::string_view() : hidden_secret;
    if (assertion->private_key && !assertion->private_key->pem_key.empty())
      fields.at("PrivateKey").at("PemKey") = hidden_secret;
  }
  config["ExpirationLeeway"] = duration_json(method.config.expiration_leeway);
  config["NotBeforeLeeway"] = duration_json(method.config.not_before_leeway);
  config["ClockSkewLeeway"] = duration_json(method.config.clock_skew_leeway);
  return out;
}

json::value binding_rule_json(const model::BindingRule& rule, Shown shown) {
  json::value out = describe::to_json(rule);
  json::object& object = out.get_object();
  object["Hash"] = content_hash(rule);
  if (shown == Shown::in_list)
    for (const std::string_view name : {"Selector", "BindType", "BindName", "CreateTime", "ModifyTime"})
      object.erase(name);
  return out;
}

std::expected<model::AclPolicy, std::string> policy_of_json(const json::object& given) {
  return read<model::AclPolicy>(given);
}

std::expected<model::AclRole, std::string> role_of_json(const json::object& given) {
  json::object object = given;
  json::array names;
  std::set<std::string> seen;
  if (const json::value* const policies = member(given, "Policies"); policies != nullptr && policies->is_array())
    for (const json::value& link : policies->get_array()) {
      const std::string name = link_member(link, "Name");
      if (seen.insert(name).second) names.emplace_back(name);
    }
  object["Policies"] = std::move(names);
  return read<model::AclRole>(object);
}

std::expected<GivenToken, std::string> token_of_json(const json::object& given) {
  json::object object = given;
  object.erase("Roles");
  drop_empty_text(object, "ExpirationTTL");
  auto token = read<model::AclToken>(object);
  if (!token) return std::unexpected(token.error());
  GivenToken out{std::move(*token), {}, {}};
  if (const json::value* const roles = member(given, "Roles"); roles != nullptr && roles->is_array())
    for (const json::value& link : roles->get_array()) {
      std::string id = link_member(link, "ID");
      if (id.empty())
        out.named_roles.push_back(link_member(link, "Name"));
      else
        out.roles.push_back(std::move(id));
    }
  return out;
}

std::expected<model::AuthMethod, std::string> auth_method_of_json(const json::object& given) {
  json::object object = given;
  drop_empty_text(object, "MaxTokenTTL");
  if (json::value* const config = object.if_contains("Config"); config != nullptr && config->is_object())
    for (const std::string_view name : leeways) drop_empty_text(config->get_object(), name);
  return read<model::AuthMethod>(object);
}

std::expected<model::BindingRule, std::string> binding_rule_of_json(const json::object& given) {
  return read<model::BindingRule>(given);
}

}  // namespace core::api
