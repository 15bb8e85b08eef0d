#include "core/jobspec/nomad_form.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/describe/compare.hpp"
#include "core/describe/scalar.hpp"
#include "core/jobspec/canonicalize.hpp"
#include "core/jobspec/connect.hpp"
#include "core/jobspec/policies.hpp"

namespace core::jobspec {
namespace {

/// A constraint that Nomad's servers add.
struct NomadImplies {
  model::Constraint constraint;
  bool yields = true;  // if true, the constraint is skipped when another one uses the same attribute
};
using NomadImplications = std::vector<NomadImplies>;

NomadImplies at_least(std::string_view attribute, std::string_view version, bool yields = true) {
  return {{fmt::format("${{attr.{}}}", attribute), fmt::format(">= {}", version), "semver"}, yields};
}

std::string version_attribute(std::string_view product, const std::string& cluster) {
  return cluster == "default" ? fmt::format("{}.version", product) : fmt::format("{}.{}.version", product, cluster);
}

NomadImplications implied_by_consul(const std::vector<model::Service>& services) {
  NomadImplications out;
  for (const model::Service& service : services)
    if (service.provider != "nomad") out.push_back(at_least(version_attribute("consul", service.cluster), "1.8.0"));
  return out;
}

std::set<std::string> signals_sent_in(const model::TaskGroup& group) {
  std::set<std::string> out;
  for (const model::Task& task : group.tasks) {
    if (task.vault && task.vault->change_mode == "signal") out.insert(task.vault->change_signal);
    if (!task.kill_signal.empty()) out.insert(task.kill_signal);
    for (const model::Template& written : task.templates)
      if (written.change_mode == "signal") out.insert(written.change_signal);
  }
  return out;
}

bool any_service_of(const model::TaskGroup& group, bool (*is)(const model::Service&)) {
  const auto any = [is](const auto& owner) { return std::ranges::any_of(owner.services, is); };
  return any(group) || std::ranges::any_of(group.tasks, any);
}

bool any_task_of(const model::TaskGroup& group, bool (*is)(const model::Task&)) {
  return std::ranges::any_of(group.tasks, is);
}

bool is_behind_transparent_proxy(const model::Service& service) {
  boost::system::error_code error;
  const boost::json::value* const proxy = service.connect.find_pointer("/SidecarService/Proxy/TransparentProxy", error);
  return proxy != nullptr && !proxy->is_null();
}

/// Returns the implied constraints in the order in which Nomad adds them.
NomadImplications implied_by_nomad(const model::Job& job, const model::TaskGroup& group) {
  NomadImplications out;
  if (group.consul && !group.consul->partition.empty()) {
    const std::string cluster = group.consul->cluster == "default" ? "" : group.consul->cluster + ".";
    out.push_back({{fmt::format("${{attr.consul.{}partition}}", cluster), group.consul->partition, "="}, false});
  }
  for (const model::Task& task : group.tasks)
    if (task.vault)
      out.push_back(at_least(version_attribute("vault", task.vault->cluster),
                             task.vault->cluster == "default" ? "0.6.1" : "1.11.0"));
  for (const model::TaskGroup& any : job.task_groups)
    for (const model::Task& task : any.tasks)
      for (const model::Secret& secret : task.secrets)
        out.push_back({{fmt::format("${{attr.plugins.secrets.{}.version}}", secret.provider), "", "is_set"}});
  if (const auto signals = signals_sent_in(group); !signals.empty())
    out.push_back({{"${attr.os.signals}", fmt::to_string(fmt::join(signals, ",")), "set_contains"}, false});
  if (any_service_of(group, [](const model::Service& one) { return one.provider == "nomad"; }))
    out.push_back({{"${attr.nomad.service_discovery}", "true", "="}, false});
  if (any_service_of(group, [](const model::Service& one) { return one.provider == "nomad" && !one.checks.empty(); }))
    out.push_back(at_least("nomad.version", "1.4.0", false));
  for (NomadImplies& one : implied_by_consul(group.services)) out.push_back(std::move(one));
  if (!group.networks.empty() && group.networks.front().mode == "bridge")
    for (const char* const plugin : {"bridge", "firewall", "host-local", "loopback", "portmap"})
      out.push_back(at_least(fmt::format("plugins.cni.version.{}", plugin), "0.4.0"));
  if (any_service_of(group, is_behind_transparent_proxy)) {
    out.push_back(at_least("plugins.cni.version.consul-cni", "1.4.2"));
    out.push_back(at_least("nomad.version", "1.8.0-dev"));
  }
  if (any_service_of(group, [](const model::Service& one) { return one.identity.has_value(); }) ||
      any_task_of(group, [](const model::Task& task) { return !task.identities.empty(); }))
    out.push_back(at_least("nomad.version", "1.7.0-a", false));
  return out;
}

void drop_constraint(std::vector<model::Constraint>& from, const model::Constraint& unwanted) {
  std::erase_if(from, [&](const model::Constraint& one) { return describe::equal(one, unwanted); });
}

void add_as_nomad_does(std::vector<model::Constraint>& to, const NomadImplications& implied) {
  for (const NomadImplies& one : implied) {
    const auto stands_for_it = [&](const model::Constraint& there) {
      return one.yields ? there.l_target == one.constraint.l_target : describe::equal(there, one.constraint);
    };
    if (std::ranges::none_of(to, stands_for_it)) to.push_back(one.constraint);
  }
}

/// Removes the constraints that our servers or Nomad's add, leaving those from the job file.
void drop_implied_constraints(model::Job& job) {
  model::Job bare = job;
  for (model::TaskGroup& group : bare.task_groups) group.constraints.clear();
  add_implied_constraints(bare);
  for (std::size_t i = 0; i < job.task_groups.size(); ++i) {
    model::TaskGroup& group = job.task_groups[i];
    for (const model::Constraint& ours : bare.task_groups[i].constraints) drop_constraint(group.constraints, ours);
    for (const NomadImplies& one : implied_by_nomad(job, group)) drop_constraint(group.constraints, one.constraint);
    for (model::Task& task : group.tasks)
      for (const NomadImplies& one : implied_by_consul(task.services))
        drop_constraint(task.constraints, one.constraint);
  }
}

void null_if_empty(boost::json::value& value) {
  if (value.is_object() && value.get_object().empty()) value = nullptr;
}

// Nomad stores a mesh gateway for every upstream, even if the job file has none.
void drop_empty_mesh_gateways(boost::json::value& connect) {
  boost::system::error_code error;
  boost::json::value* const upstreams = connect.find_pointer("/SidecarService/Proxy/Upstreams", error);
  if (upstreams == nullptr || !upstreams->is_array()) return;
  for (boost::json::value& upstream : upstreams->get_array())
    if (const auto* mode = upstream.find_pointer("/MeshGateway/Mode", error); mode != nullptr && *mode == "")
      upstream.get_object()["MeshGateway"] = nullptr;
}

/// `task` is empty for a service of a group.
void to_own_form(model::Service& service, const std::string& task) {
  service.check_restart.reset();  // already copied to the service's checks
  for (model::ServiceCheck& check : service.checks)
    if (check.task_name == (service.task_name.empty() ? task : service.task_name)) check.task_name.clear();
  if (service.task_name == task) service.task_name.clear();
  drop_empty_mesh_gateways(service.connect);
}

void to_own_form(model::ScalingPolicy& policy) {
  policy.id.clear();
  policy.create_index = policy.modify_index = 0;
  null_if_empty(policy.policy);
}

void to_own_form(model::Task& task, const model::Job& job) {
  if (task.resources) task.resources->disk_mb = 0;
  if (task.vault && task.vault->change_mode != "signal" && task.vault->change_signal == "SIGHUP")
    task.vault->change_signal.clear();
  if (task.vault && task.vault->namespace_ == job.vault_namespace) task.vault->namespace_.clear();
  for (model::Service& service : task.services) to_own_form(service, task.name);
  for (model::ScalingPolicy& policy : task.scaling_policies) {
    to_own_form(policy);
    // Nomad's servers set these fields on a task's scaling policies. Our servers set them only on a group's policy.
    policy.target.clear();
    policy.namespace_.clear();
    if (policy.min == 0) policy.min.reset();
  }
  for (model::Secret& secret : task.secrets) null_if_empty(secret.config);
  if (!task.identity) return;
  task.identity->name.clear();
  task.identity->audience.clear();
  if (describe::is_zero(describe::type_of<model::WorkloadIdentity>(), &*task.identity)) task.identity.reset();
}

void to_nomad_form(model::Service& service, const std::string& task) {
  if (service.task_name.empty()) service.task_name = task;
  for (model::ServiceCheck& check : service.checks)
    if (check.task_name.empty()) check.task_name = service.task_name;
}

void to_nomad_form(model::Task& task, const model::Job& job) {
  for (model::Service& service : task.services) to_nomad_form(service, task.name);
  if (task.vault && task.vault->namespace_.empty()) task.vault->namespace_ = job.vault_namespace;
  if (task.vault && task.vault->change_signal.empty()) task.vault->change_signal = "SIGHUP";
  task.resources->disk_mb = 0;
  if (!task.identity) task.identity.emplace();
  task.identity->name = "default";
  task.identity->audience = {"nomadproject.io"};
  add_as_nomad_does(task.constraints, implied_by_consul(task.services));
}

}  // namespace

model::Job in_own_form(model::Job job) {
  // Nomad stores only `max_parallel` and `stagger` from the job's `update` block. The groups store the full block.
  const model::UpdateStrategy written = job.update.value_or(model::UpdateStrategy{});
  job.update.reset();
  if (written.max_parallel > 0 || job.is_service() || job.is_system()) {
    job.update = default_update();
    job.update->max_parallel = written.max_parallel;
    if (written.max_parallel > 0) job.update->stagger = written.stagger;
  }
  for (model::TaskGroup& group : job.task_groups) {
    for (model::Service& service : group.services) to_own_form(service, "");
    for (model::Task& task : group.tasks) to_own_form(task, job);
    if (group.scaling) to_own_form(*group.scaling);
    if (group.disconnect && group.disconnect->replace == true) group.disconnect->replace.reset();
  }
  canonicalize(job);
  // Connect blocks that cannot be decoded are left unchanged.
  std::ignore = complete_connect(job);
  drop_implied_constraints(job);
  add_implied_constraints(job);
  return job;
}

model::Job in_nomad_form(model::Job job) {
  canonicalize(job);
  drop_implied_constraints(job);
  if (job.update && job.update->max_parallel > 0)
    job.update = model::UpdateStrategy{.stagger = job.update->stagger, .max_parallel = job.update->max_parallel};
  else
    job.update.emplace();
  job.consul_token.clear();
  job.vault_token.clear();
  for (model::TaskGroup& group : job.task_groups) {
    for (model::Service& service : group.services) to_nomad_form(service, "");
    for (model::Task& task : group.tasks) to_nomad_form(task, job);
    if (group.disconnect && !group.disconnect->replace) group.disconnect->replace = true;
    add_as_nomad_does(group.constraints, implied_by_nomad(job, group));
  }
  return job;
}

}  // namespace core::jobspec
