// Formats ACL policies, tokens, roles, auth methods and binding rules in Nomad's output format.
#pragma once

#include <string>

#include "agent/cli/json.hpp"
#include "agent/cli/output/columns.hpp"

namespace agent::cli {

std::string format_acl_policy(const Json& policy, const Paint& paint);
std::string format_acl_policies(const Json& policies);
std::string format_acl_token(const Json& token);
/// `now` is the current time in nanoseconds since the Unix epoch.
std::string format_acl_tokens(const Json& tokens, std::int64_t now);
std::string format_acl_role(const Json& role);
std::string format_acl_roles(const Json& roles);
std::string format_auth_method(const Json& method, const Paint& paint);
std::string format_auth_methods(const Json& methods);
std::string format_binding_rule(const Json& rule);
std::string format_binding_rules(const Json& rules);

}  // namespace agent::cli
