#include "core/acl/rights.hpp"

#include <array>

namespace core::acl {
namespace {

struct Implied {
  NamespaceCapability by;
  NamespaceCapability also;
};

// Nomad's routes accept some broad capabilities in place of narrower ones. This table adds the narrower ones, so each
// route checks a single capability. "submit-job" implies the capabilities that were later split from it.
constexpr auto implied = std::to_array<Implied>({
    {"submit-job", "parse-job"},
    {"submit-job", "register-job"},
    {"submit-job", "revert-job"},
    {"submit-job", "deregister-job"},
    {"submit-job", "purge-job"},
    {"submit-job", "evaluate-job"},
    {"submit-job", "plan-job"},
    {"submit-job", "tag-job-version"},
    {"submit-job", "stable-job"},
    {"submit-job", "scale-job"},
    {"submit-job", "force-periodic-job"},
    {"submit-job", "fail-deployment"},
    {"submit-job", "pause-deployment"},
    {"submit-job", "promote-deployment"},
    {"submit-job", "unblock-deployment"},
    {"submit-job", "cancel-deployment"},
    {"submit-job", "set-alloc-health-deployment"},
    {"submit-job", "gc-allocation"},
    {"submit-job", "pause-allocation"},
    {"submit-job", "delete-service-registration"},
    {"purge-job", "deregister-job"},
    {"dispatch-job", "force-periodic-job"},
    {"read-job", "read-job-scaling"},
    {"read-fs", "read-logs"},
    {"read-job", "csi-read-volume"},
    {"list-jobs", "csi-list-volume"},
    {"csi-read-volume", "csi-list-volume"},
    {"csi-mount-volume", "csi-list-volume"},
    {"csi-mount-volume", "csi-read-volume"},
});

template <class C>
void add_names(Allowed<C>& allowed, const std::vector<std::string>& names) {
  for (const std::string& name : names)
    if (const auto capability = C::find(name)) allowed.add(*capability);
}

Allowed<NamespaceCapability> with_implied(const Allowed<NamespaceCapability>& written) {
  Allowed<NamespaceCapability> allowed = written;
  for (const Implied& one : implied)
    if (written.may(one.by)) allowed.add(one.also);
  if (written.may("list-jobs") && written.may("read-job")) {
    allowed.add("list-scaling-policies");
    allowed.add("read-scaling-policy");
  }
  return allowed;
}

void add_level(Allowed<GeneralCapability>& allowed, const std::optional<GeneralRule>& rule) {
  if (!rule) return;
  if (rule->policy == "write") allowed.add("read");
  if (rule->policy == "write" || rule->policy == "read") allowed.add("list");
  if (const auto capability = GeneralCapability::find(rule->policy)) allowed.add(*capability);
}

// Joins the namespace and the path with a NUL byte, which cannot occur in either, so that one pattern can match both.
std::string variable_key(std::string_view name_space, std::string_view path) {
  std::string key(name_space);
  key += '\0';
  key += path;
  return key;
}

// A workload's own paths are `nomad/jobs` and the job, group and task paths below it.
bool is_workload_path(const Workload& workload, std::string_view name_space, std::string_view path) {
  if (name_space != workload.namespace_) return false;
  std::string kept = "nomad/jobs";
  if (path == kept) return true;
  for (const std::string* part : {&workload.job_id, &workload.group, &workload.task}) {
    kept += '/';
    kept += *part;
    if (path == kept) return true;
  }
  return false;
}

}  // namespace

Rights Rights::management() {
  Rights rights;
  rights.management_ = true;
  rights.agent_ = rights.node_ = rights.quota_ = rights.plugin_ = Allowed<GeneralCapability>::everything();
  rights.operator_ = Allowed<OperatorCapability>::everything();
  return rights;
}

Rights Rights::of(std::span<const Policy> policies) {
  Rights rights;
  for (const Policy& policy : policies) rights.add(policy);
  return rights;
}

void Rights::add(const Policy& policy) {
  for (const NamespaceRule& rule : policy.namespaces) {
    add_names(namespaces_.at(rule.name), rule.capabilities);
    if (!rule.variables) continue;
    for (const PathRule& path : rule.variables->paths)
      add_names(variables_.at(variable_key(rule.name, path.path_spec)), path.capabilities);
  }
  for (const NamedRule& rule : policy.node_pools) add_names(node_pools_.at(rule.name), rule.capabilities);
  for (const NamedRule& rule : policy.host_volumes) {
    Allowed<HostVolumeCapability>& allowed = host_volumes_.at(rule.name);
    add_names(allowed, rule.capabilities);
    if (allowed.may("mount-readwrite")) allowed.add("mount-readonly");
  }
  add_level(agent_, policy.agent);
  add_level(node_, policy.node);
  add_level(quota_, policy.quota);
  add_level(plugin_, policy.plugin);
  if (!policy.operator_) return;
  add_names(operator_, policy.operator_->capabilities);
  if (policy.operator_->policy == "write") operator_.add("write");
  if (policy.operator_->policy == "write" || policy.operator_->policy == "read") operator_.add("read");
}

Allowed<NamespaceCapability> Rights::in_namespace(std::string_view name) const {
  if (management_) return Allowed<NamespaceCapability>::everything();
  return with_implied(name == "*" ? namespaces_.any() : namespaces_.match(name));
}

Allowed<NodePoolCapability> Rights::in_node_pool(std::string_view name) const {
  if (management_) return Allowed<NodePoolCapability>::everything();
  return name == "*" ? node_pools_.any() : node_pools_.match(name);
}

Allowed<HostVolumeCapability> Rights::on_host_volume(std::string_view name) const {
  return management_ ? Allowed<HostVolumeCapability>::everything() : host_volumes_.match(name);
}

Allowed<VariableCapability> Rights::on_variable(std::string_view name_space, std::string_view path,
                                                const std::optional<Workload>& workload) const {
  if (management_) return Allowed<VariableCapability>::everything();
  const std::string key = variable_key(name_space, path);
  if (const Allowed<VariableCapability>* rule = variables_.find(key)) return *rule;
  if (!workload || !is_workload_path(*workload, name_space, path)) return variables_.match(key);
  Allowed<VariableCapability> kept;
  kept.add("list");
  kept.add("read");
  return kept;
}

}  // namespace core::acl
