// The model of logins with a JWT: which tokens an auth method accepts, and what its binding rules grant.
//
// The users' JWTs have the time of the request in `auth_time`, and the key ID "trusted" if the method has their key.
#include <algorithm>
#include <set>

#include <boost/json/serialize.hpp>

#include "core/crypto/token.hpp"
#include "simulator/rules/api/filter.hpp"
#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {
namespace {

json::array as_list(const json::value& claim) {
  return claim.is_array() || claim.is_null() ? items_at(claim, "") : json::array(1, claim);
}

bool is_bound_to(const json::array& allowed, const json::value& claim) {
  const auto is_allowed = [&](const json::value& one) { return std::ranges::count(allowed, one) > 0; };
  return allowed.empty() || std::ranges::any_of(as_list(claim), is_allowed);
}

// The leeways stand in for a missing `exp` or `nbf`. A negative setting means no leeway.
bool is_in_time(const json::value& claims, const json::value& config) {
  const auto seconds = [&](const char* setting, std::uint64_t usual) {
    return at(config, setting).is_null() ? usual : number_in(text_at(config, setting));
  };
  std::uint64_t from = std::max(number_at(claims, "iat"), number_at(claims, "nbf"));
  std::uint64_t to = number_at(claims, "exp");
  if (from == 0 && to == 0) return false;
  if (to == 0) to = from + seconds("ExpirationLeeway", 150);
  if (from == 0) from = to - seconds("NotBeforeLeeway", 150);
  const std::uint64_t now = number_at(claims, "auth_time");
  const std::uint64_t skew = seconds("ClockSkewLeeway", 60);
  return from - skew <= now && now <= to + skew;
}

json::value identity_of(const json::value& claims, const json::value& config) {
  json::object out;
  for (const bool is_list : {false, true}) {
    json::object& mapped = out[is_list ? "list" : "value"].emplace_object();
    for (const auto& mapping : at(config, is_list ? "ListClaimMappings" : "ClaimMappings").as_object()) {
      std::string path(mapping.key().substr(mapping.key().starts_with('/') ? 1 : 0));
      std::ranges::replace(path, '/', '.');
      json::array texts = as_list(at(claims, path));
      for (json::value& one : texts)
        if (!one.is_string()) one = json::serialize(one);
      if (!texts.empty()) mapped[text_at(mapping.value(), "")] = is_list ? json::value(texts) : texts[0];
    }
  }
  return out;
}

std::string interpolated(std::string text, const json::value& values) {
  for (std::size_t start = text.find("${"); start != std::string::npos; start = text.find("${")) {
    const std::size_t length = text.find('}', start) + 1 - start;
    std::string name = text.substr(start + 2, length - 3);
    std::erase(name, ' ');
    text.replace(start, length, text_at(values, name));
  }
  return text;
}

// A response shows only those roles of a token that exist when it is written, which is after the grant.
bool is_hidden_by_deletion(const Call& login, const json::value& role) {
  const auto is_the_role = [&](const json::value& shown) { return at(shown, "ID") == at(role, "ID"); };
  const std::string path = "/v1/acl/role/" + text_at(role, "ID");
  return std::ranges::none_of(items_at(login.response, "Roles"), is_the_role) &&
         std::ranges::any_of(login.history.exchanges, [&](const Exchange& other) {
           return other.method == "DELETE" && other.target.starts_with(path) && other.sent <= login.exchange.answered &&
                  (other.status == 200 || other.has_unknown_outcome());
         });
}

Expected granted_token(Attempt& attempt, const json::value& method, json::value identity) {
  bool is_management = false;
  std::set<std::string> bound;  // "TYPE NAME"
  for (const Row& rule : attempt.scan("binding ")) {
    if (at(*rule, "AuthMethod") != at(method, "Name") || !passes_filter(text_at(*rule, "Selector"), identity)) continue;
    is_management = is_management || at(*rule, "BindType") == "management";
    bound.insert(text_at(*rule, "BindType") + " " + lower_case(interpolated(text_at(*rule, "BindName"), identity)));
  }
  if (is_management) bound.clear();
  json::array policies;
  json::array roles;
  for (const Row& policy : attempt.scan("policy "))
    if (bound.contains("policy " + text_at(*policy, "Name"))) policies.push_back(at(*policy, "Name"));
  bool has_role = false;
  for (const Row& role : attempt.scan("role ")) {
    if (!bound.contains("role " + text_at(*role, "Name"))) continue;
    has_role = true;
    if (!is_hidden_by_deletion(attempt.call, *role)) roles.push_back(only(*role, "ID"));
  }
  if (!is_management && policies.empty() && !has_role) return {400};
  identity.as_object()["auth_method_name"] = at(method, "Name");
  identity.as_object()["auth_method_type"] = at(method, "Type");
  const json::value& shown = attempt.call.response;
  return {200, json::object{{"Name", interpolated(text_at(method, "TokenNameFormat"), identity)},
                            {"Type", is_management ? "management" : "client"},
                            {"Global", at(method, "TokenLocality") == "global"},
                            {"ExpirationTTL", at(method, "MaxTokenTTL")},
                            {"Policies", ordered_like(at(shown, "Policies"), policies)},
                            {"Roles", ordered_like(at(shown, "Roles"), roles)}}};
}

Expected login_result(Attempt& attempt) {
  const json::value& method = attempt.find("method  " + text_at(attempt.call.body, "AuthMethodName"));
  if (method.is_null()) return {400};
  const json::value& config = at(method, "Config");
  const core::crypto::Token token = core::crypto::parse_token(text_at(attempt.call.body, "LoginToken")).value();
  const json::value claims = token.claims;
  if (token.key_id != "trusted" || std::ranges::count(items_at(config, "SigningAlgs"), json::value("EdDSA")) == 0 ||
      !is_bound_to(items_at(config, "BoundAudiences"), at(claims, "aud")) ||
      !is_bound_to(items_at(config, "BoundIssuer"), at(claims, "iss")) || !is_in_time(claims, config))
    return {401};
  return granted_token(attempt, method, identity_of(claims, config));
}

}  // namespace

// The grant is decided before the token is stored, so it is a guard.
Expected log_in(Attempt& attempt) {
  const Call& call = attempt.call;
  Expected result = login_result(attempt);
  if (!call.succeeded() || !attempt.guard(mismatch_of(result, call).empty())) return result;
  json::object token = only(call.response, "SecretID Name Type Global ExpirationTTL Policies Roles");
  const std::chrono::seconds ttl(number_in(text_at(call.response, "ExpirationTTL")));
  token["_expires"] = json::array{(call.exchange.sent + ttl).ns, (call.exchange.answered + ttl).ns};
  return {200, store_object(attempt, std::move(token))};
}

}  // namespace simulator::api_model
