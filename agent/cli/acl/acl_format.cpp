#include "agent/cli/acl/acl_format.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "agent/cli/output/times.hpp"
#include "core/describe/text.hpp"

namespace agent::cli {
namespace {

std::string yes_or_no(const Json& value, std::string_view key) { return truth(value, key) ? "true" : "false"; }
std::string whole(const Json& value, std::string_view key) { return std::to_string(number(value, key)); }

std::vector<std::string> texts(const Json& value, std::string_view key) {
  std::vector<std::string> out;
  for (const Json& one : items(value, key)) out.push_back(text(one));
  return out;
}

/// Formats a duration, which the API returns as a string or as nanoseconds.
std::string span(const Json& value, std::string_view key) {
  const Json& written = at(value, key);
  if (!written.is_string() || text(written).empty()) return go_duration(number(written));
  const auto parsed = core::describe::parse_duration(text(written));
  return parsed ? go_duration(parsed->count()) : text(written);
}

std::string mappings(const Json& value, std::string_view key) {
  std::vector<std::string> out;
  for (const auto& [from, to] : members(value, key)) out.push_back(fmt::format("{{{}: {}}}", from, text(*to)));
  return join(out, "; ");
}

/// Returns the names of the role's policies, sorted and separated by commas.
std::string linked_policies(const Json& role) {
  std::vector<std::string> names;
  for (const Json& link : items(role, "Policies")) names.push_back(text(link, "Name"));
  std::ranges::sort(names);
  return join(names, ",");
}

std::string expiry(const Json& token) {
  const std::string at = text(token, "ExpirationTime");
  return parse_time(at) ? go_time(at) : "";
}

void add_client_assertion(std::vector<Row>& rows, const Json& assertion) {
  if (!assertion.is_object()) return;
  rows.push_back({"OIDC Client Assertion KeySource", text(assertion, "KeySource")});
  rows.push_back({"OIDC Client Assertion Algorithm", text(assertion, "KeyAlgorithm")});
  rows.push_back({"OIDC Client Assertion Audience", join(texts(assertion, "Audience"), ",")});
  if (size(at(assertion, "ExtraHeaders")) > 0)
    rows.push_back({"OIDC Client Assertion Headers", mappings(assertion, "ExtraHeaders")});
}

std::string format_method_config(const Json& config) {
  std::vector<Row> rows{{"JWT Validation Public Keys", join(texts(config, "JWTValidationPubKeys"), ",")},
                        {"JWKS URL", text(config, "JWKSURL")},
                        {"OIDC Discovery URL", text(config, "OIDCDiscoveryURL")},
                        {"OIDC Client ID", text(config, "OIDCClientID")},
                        {"OIDC Client Secret", text(config, "OIDCClientSecret")}};
  add_client_assertion(rows, at(config, "OIDCClientAssertion"));
  const std::vector<Row> more{{"OIDC Enable PKCE", yes_or_no(config, "OIDCEnablePKCE")},
                              {"OIDC Disable UserInfo", yes_or_no(config, "OIDCDisableUserInfo")},
                              {"OIDC Scopes", join(texts(config, "OIDCScopes"), ",")},
                              {"Bound audiences", join(texts(config, "BoundAudiences"), ",")},
                              {"Bound issuer", join(texts(config, "BoundIssuer"), ",")},
                              {"Allowed redirects URIs", join(texts(config, "AllowedRedirectURIs"), ",")},
                              {"Discovery CA pem", join(texts(config, "DiscoveryCaPem"), ",")},
                              {"JWKS CA cert", text(config, "JWKSCACert")},
                              {"Signing algorithms", join(texts(config, "SigningAlgs"), ",")},
                              {"Expiration Leeway", span(config, "ExpirationLeeway")},
                              {"NotBefore Leeway", span(config, "NotBeforeLeeway")},
                              {"ClockSkew Leeway", span(config, "ClockSkewLeeway")},
                              {"Claim mappings", mappings(config, "ClaimMappings")},
                              {"List claim mappings", mappings(config, "ListClaimMappings")}};
  rows.insert(rows.end(), more.begin(), more.end());
  return format_pairs(rows);
}

}  // namespace

std::string format_acl_policy(const Json& policy, const Paint& paint) {
  std::string out = format_pairs({{"Name", text(policy, "Name")},
                                  {"Description", text(policy, "Description")},
                                  {"CreateIndex", whole(policy, "CreateIndex")},
                                  {"ModifyIndex", whole(policy, "ModifyIndex")}});
  if (const Json& workload = at(policy, "JobACL"); workload.is_object())
    out += "\n\n" + paint.bold("Associated Workload") + "\n" +
           format_pairs({{"Namespace", text(workload, "Namespace")},
                         {"JobID", text(workload, "JobID")},
                         {"Group", text(workload, "Group")},
                         {"Task", text(workload, "Task")}});
  return out + "\n\n" + paint.bold("Rules") + "\n\n" + text(policy, "Rules");
}

std::string format_acl_policies(const Json& policies) {
  if (items(policies).empty()) return "No policies found";
  std::vector<Row> rows{{"Name", "Description"}};
  for (const Json& one : items(policies)) rows.push_back({text(one, "Name"), text(one, "Description")});
  return format_table(rows);
}

std::string format_acl_token(const Json& token) {
  std::vector<Row> rows{{"Accessor ID", text(token, "AccessorID")},
                        {"Secret ID", text(token, "SecretID")},
                        {"Name", text(token, "Name")},
                        {"Type", text(token, "Type")},
                        {"Global", yes_or_no(token, "Global")},
                        {"Create Time", go_time(text(token, "CreateTime"))},
                        {"Expiry Time", expiry(token)},
                        {"Create Index", whole(token, "CreateIndex")},
                        {"Modify Index", whole(token, "ModifyIndex")}};
  if (text(token, "Type") == "management") {
    rows.push_back({"Policies", "n/a"});
    rows.push_back({"Roles", "n/a"});
    return format_pairs(rows);
  }
  rows.push_back({"Policies", "[" + join(texts(token, "Policies"), " ") + "]"});
  std::vector<Row> roles;
  for (const Json& role : items(token, "Roles")) roles.push_back({text(role, "ID"), text(role, "Name")});
  roles.insert(roles.begin(), roles.empty() ? Row{""} : Row{"ID", "Name"});
  return format_pairs(rows) + "\n\nRoles\n" + format_table(roles);
}

std::string format_acl_tokens(const Json& tokens, std::int64_t now) {
  if (items(tokens).empty()) return "No tokens found";
  std::vector<Row> rows{{"Name", "Type", "Global", "Accessor ID", "Expired"}};
  for (const Json& one : items(tokens)) {
    const auto ends = parse_time(text(one, "ExpirationTime"));
    rows.push_back({text(one, "Name"), text(one, "Type"), yes_or_no(one, "Global"), text(one, "AccessorID"),
                    ends && *ends < now ? "true" : "false"});
  }
  return format_table(rows);
}

std::string format_acl_role(const Json& role) {
  return format_pairs({{"ID", text(role, "ID")},
                       {"Name", text(role, "Name")},
                       {"Description", text(role, "Description")},
                       {"Policies", linked_policies(role)},
                       {"Create Index", whole(role, "CreateIndex")},
                       {"Modify Index", whole(role, "ModifyIndex")}});
}

std::string format_acl_roles(const Json& roles) {
  if (items(roles).empty()) return "No ACL roles found";
  std::vector<Row> rows{{"ID", "Name", "Description", "Policies"}};
  for (const Json& one : items(roles))
    rows.push_back({text(one, "ID"), text(one, "Name"), text(one, "Description"), linked_policies(one)});
  return format_table(rows);
}

std::string format_auth_method(const Json& method, const Paint& paint) {
  std::string out = format_pairs({{"Name", text(method, "Name")},
                                  {"Type", text(method, "Type")},
                                  {"Locality", text(method, "TokenLocality")},
                                  {"Max Token TTL", span(method, "MaxTokenTTL")},
                                  {"Token Name Format", text(method, "TokenNameFormat")},
                                  {"Default", yes_or_no(method, "Default")},
                                  {"Create Index", whole(method, "CreateIndex")},
                                  {"Modify Index", whole(method, "ModifyIndex")}});
  const Json& config = at(method, "Config");
  if (!config.is_object()) return out;
  return out + "\n\n" + paint.bold("Auth Method Config") + "\n\n" + format_method_config(config);
}

std::string format_auth_methods(const Json& methods) {
  if (items(methods).empty()) return "No ACL auth methods found";
  std::vector<Row> rows{{"Name", "Type", "Default"}};
  for (const Json& one : items(methods))
    rows.push_back({text(one, "Name"), text(one, "Type"), yes_or_no(one, "Default")});
  return format_table(rows);
}

std::string format_binding_rule(const Json& rule) {
  return format_pairs({{"ID", text(rule, "ID")},
                       {"Description", text(rule, "Description")},
                       {"Auth Method", text(rule, "AuthMethod")},
                       {"Selector", quoted(text(rule, "Selector"))},
                       {"Bind Type", text(rule, "BindType")},
                       {"Bind Name", text(rule, "BindName")},
                       {"Create Time", go_time(text(rule, "CreateTime"))},
                       {"Modify Time", go_time(text(rule, "ModifyTime"))},
                       {"Create Index", whole(rule, "CreateIndex")},
                       {"Modify Index", whole(rule, "ModifyIndex")}});
}

std::string format_binding_rules(const Json& rules) {
  if (items(rules).empty()) return "No ACL binding rules found";
  std::vector<Row> rows{{"ID", "Description", "Auth Method"}};
  for (const Json& one : items(rules))
    rows.push_back({text(one, "ID"), text(one, "Description"), text(one, "AuthMethod")});
  return format_table(rows);
}

}  // namespace agent::cli
