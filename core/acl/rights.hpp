// A caller's permissions, merged from the policies of its token.
//
//   const Rights rights = Rights::of(policies);
//   if (!rights.in_namespace(job.namespace_).may("read-job")) ...
//
// Each lookup returns the capabilities on one resource as a 64-bit mask, so filtering a long list needs one lookup per
// namespace. If several rules match, an exact name takes precedence, followed by the most specific pattern. A deny
// overrides anything that other policies grant for the same name or pattern.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/acl/capability.hpp"
#include "core/acl/policy.hpp"
#include "core/acl/rule_book.hpp"

namespace core::acl {

/// A task that authenticates with its workload identity. It may read its own variables without a policy.
struct Workload {
  std::string namespace_;
  std::string job_id;
  std::string group;
  std::string task;
};

class Rights {
 public:
  /// Allows nothing.
  Rights() = default;
  /// The rights of management tokens, and of all callers when ACLs are disabled.
  static Rights management();
  static Rights of(std::span<const Policy> policies);

  bool is_management() const { return management_; }

  /// For "*", returns the union over all namespaces.
  Allowed<NamespaceCapability> in_namespace(std::string_view name) const;
  /// For "*", returns the union over all node pools.
  Allowed<NodePoolCapability> in_node_pool(std::string_view name) const;
  Allowed<HostVolumeCapability> on_host_volume(std::string_view name) const;
  Allowed<VariableCapability> on_variable(std::string_view name_space, std::string_view path,
                                          const std::optional<Workload>& workload = {}) const;

  Allowed<GeneralCapability> on_agents() const { return agent_; }
  Allowed<GeneralCapability> on_nodes() const { return node_; }
  Allowed<GeneralCapability> on_quotas() const { return quota_; }
  Allowed<GeneralCapability> on_plugins() const { return plugin_; }
  Allowed<OperatorCapability> as_operator() const { return operator_; }

 private:
  void add(const Policy& policy);

  bool management_ = false;
  RuleBook<NamespaceCapability> namespaces_;
  RuleBook<NodePoolCapability> node_pools_;
  RuleBook<HostVolumeCapability> host_volumes_;
  RuleBook<VariableCapability> variables_;
  Allowed<GeneralCapability> agent_;
  Allowed<GeneralCapability> node_;
  Allowed<GeneralCapability> quota_;
  Allowed<GeneralCapability> plugin_;
  Allowed<OperatorCapability> operator_;
};

}  // namespace core::acl
