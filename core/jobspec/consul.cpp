#include "core/jobspec/consul.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/model/connect.hpp"
#include "core/model/consul_wish.hpp"

namespace core::jobspec {
namespace {

using Constraints = std::vector<model::Constraint>;

constexpr std::string_view signals_target = "${attr.os.signals}";
constexpr std::string_view nomad_target = "${attr.nomad.version}";

// `task` is empty for a service of the group.
void add_service_identity(model::Service& service, const std::string& task, const ConsulIdentities& identities) {
  if (service.provider == "nomad") return;
  if (!service.identity) service.identity = identities.service;
  if (!service.identity) return;
  const std::string& owner = service.task_name.empty() ? task : service.task_name;
  service.identity->name = fmt::format("{}{}{}{}-{}", model::service_identity_prefix, owner, owner.empty() ? "" : "-",
                                       service.name, service.port_label);
  service.identity->service_name = service.name;
}

bool has_consul_service(const std::vector<model::Service>& services) {
  return std::ranges::any_of(services, [](const model::Service& service) { return service.provider != "nomad"; });
}

bool needs_consul(const model::TaskGroup& group) {
  const auto needs_it = [](const model::Service& service) {
    return !service.connect.is_null() || model::logs_in(service);
  };
  return std::ranges::any_of(group.services, needs_it) ||
         std::ranges::any_of(group.tasks, [&](const model::Task& task) {
           return model::logs_in(group, task) || std::ranges::any_of(task.services, needs_it);
         });
}

bool has_any_identity(const model::TaskGroup& group) {
  const auto has_one = [](const model::Service& service) { return service.identity.has_value(); };
  return std::ranges::any_of(group.services, has_one) || std::ranges::any_of(group.tasks, [&](const model::Task& task) {
           return !task.identities.empty() || std::ranges::any_of(task.services, has_one);
         });
}

bool has_transparent_proxy(const model::Service& service) {
  boost::system::error_code missing;
  const auto* const block = service.connect.find_pointer("/SidecarService/Proxy/TransparentProxy", missing);
  return block != nullptr && !block->is_null();
}

// Adds a semver constraint on `target`, unless `all` already has a constraint on that attribute.
void add_version_constraint(Constraints& all, std::string_view target, std::string_view versions) {
  if (std::ranges::find(all, target, &model::Constraint::l_target) == all.end())
    all.push_back({std::string(target), std::string(versions), "semver"});
}

// Returns true if a constraint was added.
bool add_partition_constraint(const std::optional<model::Consul>& block, Constraints& all, Constraints::iterator at) {
  constexpr const char* target = "${attr.consul.partition}";
  if (!block || block->partition.empty()) return false;
  const auto is_it = [&](const model::Constraint& one) {
    return one.l_target == target && one.r_target == block->partition;
  };
  if (std::ranges::any_of(all, is_it)) return false;
  all.insert(at, {target, block->partition, "="});
  return true;
}

// Removes the implied constraints that Nomad expresses or orders differently (signals, CNI plugins and the Consul
// preference). Then adds one combined constraint for all signals.
void reword_implied(Constraints& all, std::size_t written) {
  std::set<std::string> signals;
  const auto is_reworded = [&](const model::Constraint& one) {
    if (one.l_target == signals_target) signals.insert(one.r_target);
    return one.l_target == signals_target || one.l_target.starts_with("${attr.plugins.cni.");
  };
  all.erase(std::remove_if(all.begin() + static_cast<std::ptrdiff_t>(written), all.end(), is_reworded), all.end());
  std::erase_if(all, model::is_wish_for_consul);
  if (!signals.empty())
    all.push_back({std::string(signals_target), fmt::format("{}", fmt::join(signals, ",")), "set_contains"});
}

}  // namespace

void add_consul_identities(model::Job& job, const ConsulIdentities& identities) {
  for (model::TaskGroup& group : job.task_groups) {
    for (model::Service& service : group.services) add_service_identity(service, "", identities);
    for (model::Task& task : group.tasks) {
      for (model::Service& service : task.services) add_service_identity(service, task.name, identities);
      if (!identities.task || (!task.consul && !group.consul) || model::logs_in(group, task)) continue;
      task.identities.push_back(*identities.task);
      task.identities.back().name = model::consul_identity_name(group, task);
    }
  }
}

std::size_t add_consul_constraints(model::TaskGroup& group, std::size_t written) {
  constexpr std::string_view consul_versions = ">= 1.8.0";
  Constraints& all = group.constraints;
  const auto end_of_written = [&] { return all.begin() + static_cast<std::ptrdiff_t>(written); };
  if (add_partition_constraint(group.consul, all, end_of_written())) ++written;
  for (model::Task& task : group.tasks) add_partition_constraint(task.consul, task.constraints, task.constraints.end());
  if (!needs_consul(group)) return written;
  // If the job was stored before, its soft preference for nodes with Consul is among the first `written` constraints.
  const auto wishes = static_cast<std::size_t>(std::count_if(all.begin(), end_of_written(), model::is_wish_for_consul));
  reword_implied(all, written);
  if (has_consul_service(group.services)) add_version_constraint(all, model::consul_target, consul_versions);
  for (model::Task& task : group.tasks)
    if (has_consul_service(task.services))
      add_version_constraint(task.constraints, model::consul_target, consul_versions);
  if (!group.networks.empty() && group.networks.front().mode == "bridge")
    for (const char* const plugin : {"bridge", "firewall", "host-local", "loopback", "portmap"})
      add_version_constraint(all, fmt::format("${{attr.plugins.cni.version.{}}}", plugin), ">= 0.4.0");
  if (std::ranges::any_of(group.services, has_transparent_proxy)) {
    add_version_constraint(all, "${attr.plugins.cni.version.consul-cni}", ">= 1.4.2");
    add_version_constraint(all, nomad_target, ">= 1.8.0-dev");
  }
  if (has_any_identity(group)) all.push_back({std::string(nomad_target), ">= 1.7.0-a", "semver"});
  return written - wishes;
}

}  // namespace core::jobspec
