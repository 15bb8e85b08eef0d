// Defines an ACL policy, which is parsed from HCL or JSON. `GET /v1/acl/policy/:name` returns these structs as
// RulesJSON.
#pragma once

#include <array>
#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/describe/type.hpp"

namespace core::acl {

struct PathRule {
  std::string path_spec;  // variable path; `*` is a wildcard
  std::vector<std::string> capabilities;
};
BOOST_DESCRIBE_STRUCT(PathRule, (), (path_spec, capabilities))

struct PathRules {
  std::vector<PathRule> paths;
};
BOOST_DESCRIBE_STRUCT(PathRules, (), (paths))

struct NamespaceRule {
  std::string name;    // `*` is a wildcard
  std::string policy;  // "read", "write", "scale", "deny", or empty if not set
  /// The capabilities listed in the rule, followed by the capabilities implied by that list and by `policy`.
  std::vector<std::string> capabilities;
  std::optional<PathRules> variables;
};
BOOST_DESCRIBE_STRUCT(NamespaceRule, (), (name, policy, capabilities, variables))

/// A rule for node pools or host volumes.
struct NamedRule {
  std::string name;
  std::string policy;
  std::vector<std::string> capabilities;
};
BOOST_DESCRIBE_STRUCT(NamedRule, (), (name, policy, capabilities))

/// An operator or Sentinel rule.
struct CapabilityRule {
  std::string policy;
  std::vector<std::string> capabilities;
};
BOOST_DESCRIBE_STRUCT(CapabilityRule, (), (policy, capabilities))

struct GeneralRule {
  std::string policy;
};
BOOST_DESCRIBE_STRUCT(GeneralRule, (), (policy))

struct Policy {
  std::vector<NamespaceRule> namespaces;
  std::vector<NamedRule> node_pools;
  std::vector<NamedRule> host_volumes;
  std::optional<GeneralRule> agent;
  std::optional<GeneralRule> node;
  std::optional<CapabilityRule> operator_;
  std::optional<CapabilityRule> sentinel;
  std::optional<GeneralRule> quota;
  std::optional<GeneralRule> plugin;
  std::string raw;                          // the source text
  std::vector<std::string> extra_keys_hcl;  // always empty; included because Nomad's response has this field
};
BOOST_DESCRIBE_STRUCT(Policy, (),
                      (namespaces, node_pools, host_volumes, agent, node, operator_, sentinel, quota, plugin, raw,
                       extra_keys_hcl))

/// The maximum size of a policy. This bounds the number of rules searched per request.
inline constexpr std::size_t max_rules_bytes = 512 << 10;

/// Parses a policy. Errors are one line: "line 3, column 20: Invalid namespace capability ...". An empty string is a
/// policy that allows nothing.
std::expected<Policy, std::string> parse(std::string_view rules);

}  // namespace core::acl

namespace core::describe {
template <>
struct JsonRules<acl::Policy> {
  static constexpr std::array rules{JsonRule{"extra_keys_hcl", "ExtraKeysHCL"}};
};
}  // namespace core::describe
