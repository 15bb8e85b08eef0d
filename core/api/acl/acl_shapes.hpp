// JSON encoding and decoding of policies, roles, tokens, auth methods and binding rules. Internal to this folder.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "core/api/call.hpp"
#include "core/model/acl.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// Selects the full JSON form or the list form, which omits long and secret fields.
enum class Shown { whole, in_list };

/// The placeholder that responses show instead of a write-only secret.
inline constexpr std::string_view hidden_secret = "redacted";

boost::json::value policy_json(const model::AclPolicy& policy, Shown shown);
boost::json::value role_json(const model::AclRole& role);
/// Encodes a token. The current names of its roles are looked up in `state`.
boost::json::value token_json(const state::State& state, const model::AclToken& token, Shown shown);
/// Returns the function that builds the response after a token is created or updated.
WriteAnswer shows_token(std::string accessor_id, bool pretty);
boost::json::value auth_method_json(const model::AuthMethod& method, Shown shown);
boost::json::value binding_rule_json(const model::BindingRule& rule, Shown shown);

// These functions decode request bodies. An error names the invalid JSON field.
std::expected<model::AclPolicy, std::string> policy_of_json(const boost::json::object& given);
std::expected<model::AclRole, std::string> role_of_json(const boost::json::object& given);
struct GivenToken {
  model::AclToken token;                 // its `roles` field is left empty
  std::vector<std::string> roles;        // IDs of the roles given by ID
  std::vector<std::string> named_roles;  // names of the roles given without an ID
};
std::expected<GivenToken, std::string> token_of_json(const boost::json::object& given);
std::expected<model::AuthMethod, std::string> auth_method_of_json(const boost::json::object& given);
std::expected<model::BindingRule, std::string> binding_rule_of_json(const boost::json::object& given);

}  // namespace core::api
