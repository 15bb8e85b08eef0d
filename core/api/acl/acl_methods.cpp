// Routes for ACL auth methods and binding rules.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/api/acl/acl_shapes.hpp"
#include "core/api/acl/client_assertion.hpp"
#include "core/api/call.hpp"
#include "core/api/jobs/spec.hpp"
#include "core/api/routes.hpp"
#include "core/api/search/filter.hpp"
#include "core/describe/text.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace watch = state::watch;
using state::Table;

constexpr std::string_view default_token_name = "${auth_method_type}-${auth_method_name}";

std::vector<std::string> errors_of(const Call& call, const model::AuthMethod& method) {
  std::vector<std::string> errors;
  const AclSettings& settings = call.view.acl();
  if (!is_plain_name(method.name)) errors.push_back(fmt::format("invalid name '{}'", method.name));
  if (method.token_locality != "local" && method.token_locality != "global")
    errors.push_back(fmt::format("invalid token locality '{}'", method.token_locality));
  if (method.type != "OIDC" && method.type != "JWT")
    errors.push_back(fmt::format("invalid token type '{}'", method.type));
  const model::AuthMethodConfig& config = method.config;
  if (method.type == "OIDC") {
    if (config.oidc_discovery_url.empty()) errors.emplace_back("invalid config: missing OIDCDiscoveryURL");
    if (config.oidc_client_id.empty()) errors.emplace_back("invalid config: missing OIDCClientID");
  } else if (method.type == "JWT") {
    const int sources = static_cast<int>(!config.jwks_url.empty()) +
                        static_cast<int>(!config.oidc_discovery_url.empty()) +
                        static_cast<int>(!config.jwt_validation_pub_keys.empty());
    if (sources != 1)
      errors.emplace_back(
          "invalid config: exactly one of OIDCDiscoveryURL, JWKSURL, or JWTValidationPubKeys must be set for JWT auth "
          "method");
  }
  if (const std::string why = config.oidc_client_assertion ? assertion_mistake(config) : ""; !why.empty())
    errors.push_back("invalid config: invalid client assertion config: " + why);
  if (method.max_token_ttl < settings.token_min_expiration_ttl ||
      method.max_token_ttl > settings.token_max_expiration_ttl)
    errors.push_back(fmt::format("invalid MaxTokenTTL value '{}' (should be between {} and {})",
                                 describe::duration_text(method.max_token_ttl),
                                 describe::duration_text(settings.token_min_expiration_ttl),
                                 describe::duration_text(settings.token_max_expiration_ttl)));
  return errors;
}

std::vector<std::string> errors_of(const Call& call, const model::BindingRule& rule) {
  std::vector<std::string> errors;
  if (rule.auth_method.empty()) errors.emplace_back("auth method is missing");
  if (rule.description.size() > longest_description)
    errors.push_back(fmt::format("description longer than {}", longest_description));
  if (rule.bind_type.empty()) {
    errors.emplace_back("bind type is missing");
  } else if (rule.bind_type == "role" || rule.bind_type == "policy") {
    if (rule.bind_name.empty()) errors.emplace_back("bind name is missing");
  } else if (rule.bind_type == "management") {
    if (!rule.bind_name.empty()) errors.emplace_back("bind name should be empty");
  } else {
    errors.push_back(fmt::format("unsupported bind type: \"{}\"", rule.bind_type));
  }
  if (!rule.selector.empty())
    if (const auto selector = Filter::parse(rule.selector, call.budget); !selector)
      errors.push_back(fmt::format("selector is invalid: {}", selector.error()));
  return errors;
}

/// Returns the default auth method, or null if there is none or `method` is the default.
state::Ref<model::AuthMethod> other_default(const state::State& state, const model::AuthMethod& method) {
  state::Ref<model::AuthMethod> out;
  state.rows<state::AuthMethods>("", [&](const auto& one) {
    if (one->default_ && one->name != method.name) out = one;
    return out == nullptr;
  });
  return out;
}

/// Sets `now` to `before` if the request left the field empty.
template <class Text>
void keep(Text& now, const Text& before) {
  if (now == Text{}) now = before;
}

// A client that reads an auth method and writes it back sends "redacted" for its secrets.
void keep_secrets(model::AuthMethodConfig& now, const model::AuthMethodConfig& before) {
  if (now.oidc_client_secret == hidden_secret) now.oidc_client_secret = before.oidc_client_secret;
  if (!now.oidc_client_assertion || !before.oidc_client_assertion) return;
  auto& key = now.oidc_client_assertion->private_key;
  const auto& stored = before.oidc_client_assertion->private_key;
  if (key && stored && key->pem_key == hidden_secret) key->pem_key = stored->pem_key;
}

}  // namespace

Outcome acl_auth_methods_list(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  return read(call, index_of(call, Table::auth_methods), {everything(Table::auth_methods)}, [&] {
    call.state().rows<state::AuthMethods>(call.query.get("prefix"), [&](const auto& method) {
      page->add(*method, method->name, method->create_index,
                [method] { return auth_method_json(*method, Shown::in_list); });
      return true;
    });
    return page->answer(call);
  });
}

Outcome acl_auth_method_read(Call& call) {
  const auto method = call.state().row<state::AuthMethods>(call.id);
  const std::uint64_t index = method != nullptr ? method->modify_index : index_of(call, Table::auth_methods);
  return read(call, index, {watch::row<state::AuthMethods>(call.id)}, [&] {
    return method != nullptr ? json_answer(call, auth_method_json(*method, Shown::whole))
                             : failure(404, "ACL auth-method not found");
  });
}

Outcome acl_auth_method_write(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto method = auth_method_of_json(*body);
  if (!method) return failure(400, method.error());
  if (!call.id.empty() && method->name != call.id)
    return failure(400, "ACL auth-method name does not match request path");
  const auto before = call.state().row<state::AuthMethods>(method->name);
  if (before != nullptr) {
    keep(method->type, before->type);
    keep(method->token_locality, before->token_locality);
    keep(method->token_name_format, before->token_name_format);
    keep(method->max_token_ttl, before->max_token_ttl);
    if (member(*body, "Config") == nullptr) method->config = before->config;
    keep_secrets(method->config, before->config);
  }
  add_assertion_defaults(method->config);
  if (const auto errors = errors_of(call, *method); !errors.empty())
    return failure(400, fmt::format("auth method 0 invalid: {}", errors_text(errors)));
  if (method->default_)
    if (const auto other = other_default(call.state(), *method))
      return failure(400, fmt::format("default method already exists: {}", other->name));
  if (method->config.oidc_client_assertion)
    if (auto first = check_assertion_key(call, method->config)) return std::move(*first);
  keep(method->token_name_format, std::string(default_token_name));
  method->create_time = before != nullptr ? before->create_time : call.now.wall;
  method->modify_time = call.now.wall;
  auto answer = [name = method->name, pretty = call.query.pretty()](std::uint64_t index, const state::Applied& applied,
                                                                    const state::State& state) {
    const auto stored = state.row<state::AuthMethods>(name);
    if (!applied.error.empty() || stored == nullptr) return failure(500, applied.error);
    return written(auth_method_json(*stored, Shown::whole).get_object(), index, pretty);
  };
  return Write{state::PutRows{{row_entry<state::AuthMethodRecord>(std::move(*method))}, call.now.wall},
               std::move(answer)};
}

Outcome acl_auth_method_delete(Call& call) {
  if (call.state().row<state::AuthMethods>(call.id) == nullptr)
    return failure(404, fmt::format("ACL auth method {} does not exist", call.id));
  model::AuthMethod method;
  method.name = call.id;
  return Write{state::DeleteRows{{row_entry<state::AuthMethodRecord>(std::move(method))}, call.now.wall}, done()};
}

Outcome acl_binding_rules_list(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  return read(call, index_of(call, Table::binding_rules), {everything(Table::binding_rules)}, [&] {
    call.state().rows<state::BindingRules>(id_prefix(call), [&](const auto& rule) {
      page->add(*rule, rule->id, rule->create_index, [rule] { return binding_rule_json(*rule, Shown::in_list); });
      return true;
    });
    return page->answer(call);
  });
}

Outcome acl_binding_rule_read(Call& call) {
  const auto rule = call.state().row<state::BindingRules>(call.id);
  const std::uint64_t index = rule != nullptr ? rule->modify_index : index_of(call, Table::binding_rules);
  return read(call, index, {watch::row<state::BindingRules>(call.id)}, [&] {
    return rule != nullptr ? json_answer(call, binding_rule_json(*rule, Shown::whole))
                           : failure(404, "ACL binding rule not found");
  });
}

Outcome acl_binding_rule_write(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto rule = binding_rule_of_json(*body);
  if (!rule) return failure(400, rule.error());
  if (!call.id.empty() && rule->id != call.id) return failure(400, "ACL binding rule ID does not match request path");
  const auto before = rule->id.empty() ? nullptr : call.state().row<state::BindingRules>(rule->id);
  if (!rule->id.empty() && before == nullptr) return failure(400, fmt::format("cannot find binding rule {}", rule->id));
  if (before != nullptr) {
    keep(rule->auth_method, before->auth_method);
    keep(rule->bind_type, before->bind_type);
    keep(rule->bind_name, before->bind_name);
  }
  if (const auto errors = errors_of(call, *rule); !errors.empty())
    return failure(400, fmt::format("binding rule 0 invalid: {}", errors_text(errors)));
  if (call.state().row<state::AuthMethods>(rule->auth_method) == nullptr)
    return failure(400, fmt::format("ACL auth method {} not found", rule->auth_method));
  if (rule->id.empty()) rule->id = call.rng.uuid();
  rule->create_time = before != nullptr ? before->create_time : call.now.wall;
  rule->modify_time = call.now.wall;
  auto answer = [id = rule->id, pretty = call.query.pretty()](std::uint64_t index, const state::Applied& applied,
                                                              const state::State& state) {
    const auto stored = state.row<state::BindingRules>(id);
    if (!applied.error.empty() || stored == nullptr) return failure(500, applied.error);
    return written(binding_rule_json(*stored, Shown::whole).get_object(), index, pretty);
  };
  return Write{state::PutRows{{row_entry<state::BindingRuleRecord>(std::move(*rule))}, call.now.wall},
               std::move(answer)};
}

Outcome acl_binding_rule_delete(Call& call) {
  if (call.state().row<state::BindingRules>(call.id) == nullptr) return failure(404, "ACL binding rule not found");
  model::BindingRule rule;
  rule.id = call.id;
  return Write{state::DeleteRows{{row_entry<state::BindingRuleRecord>(std::move(rule))}, call.now.wall}, done()};
}

}  // namespace core::api
