#include "core/scheduler/job_diff.hpp"

#include <algorithm>
#include <utility>

#include "core/describe/compare.hpp"
#include "core/model/connect.hpp"

namespace core::scheduler {
namespace {

using describe::equal;

/// What a task finds in NOMAD_META_*: the job's, the group's and its own, the nearer over the farther.
std::map<std::string, std::string> merged_meta(const model::Job& job, const model::TaskGroup& group,
                                               const model::Task& task) {
  std::map<std::string, std::string> meta = task.meta;
  meta.insert(group.meta.begin(), group.meta.end());
  meta.insert(job.meta.begin(), job.meta.end());
  return meta;
}

bool same_resources(const std::optional<model::Resources>& before, const std::optional<model::Resources>& after) {
  if (before.has_value() != after.has_value()) return false;
  if (!before) return true;
  return before->cpu == after->cpu && before->cores == after->cores && before->memory_mb == after->memory_mb &&
         before->memory_max_mb == after->memory_max_mb && equal(before->networks, after->networks) &&
         equal(before->devices, after->devices) && equal(before->numa, after->numa) &&
         before->secrets_mb == after->secrets_mb;
}

// Upstreams, tags and the like reach a sidecar that runs by way of Consul, so they are left out.
std::vector<std::pair<std::string, model::Connect>> proxy_settings(const std::vector<model::Service>& services) {
  std::vector<std::pair<std::string, model::Connect>> all;
  for (const model::Service& service : services) {
    auto connect = model::connect_of(service);
    if (!connect) continue;
    if (auto& sidecar = connect->sidecar_service) {
      const auto transparent = sidecar->proxy ? sidecar->proxy->transparent_proxy : std::nullopt;
      sidecar = model::ConnectSidecarService{.port = sidecar->port};
      sidecar->proxy.emplace().transparent_proxy = transparent;  // it is part of the network
    }
    all.emplace_back(service.name + ' ' + service.port_label, std::move(*connect));
  }
  return all;
}

bool same_connect(const std::vector<model::Service>& before, const std::vector<model::Service>& after) {
  return std::ranges::equal(proxy_settings(before), proxy_settings(after), [](const auto& one, const auto& other) {
    return one.first == other.first && equal(one.second, other.second);
  });
}

// A proxy or a native task reads its service's token when it starts. The client logs that token out when the service's
// identity is removed or renamed, and the name includes the service's `task`. A new login takes no token away.
bool keeps_connect_logins(const std::vector<model::Service>& before, const std::vector<model::Service>& after) {
  return std::ranges::all_of(before, [&](const model::Service& old) {
    if (old.connect.is_null() || !model::logs_in(old)) return true;
    return std::ranges::any_of(after, [&](const model::Service& service) {
      return service.name == old.name && model::logs_in(service) && service.identity->name == old.identity->name;
    });
  });
}

// Nomad before 1.10 gave each group an empty block.
bool same_consul(const std::optional<model::Consul>& before, const std::optional<model::Consul>& after) {
  return equal(before.value_or(model::Consul{}), after.value_or(model::Consul{}));
}

bool logs_disabled(const model::Task& task) { return task.log_config && task.log_config->disabled; }

bool renders_templates(const std::optional<model::RestartPolicy>& policy) { return policy && policy->render_templates; }

// The default identity always has Nomad's audience, and a task has it whether or not its job says so.
bool same_default_identity(const model::Task& before, const model::Task& after) {
  const auto in_effect = [](const model::Task& task) {
    model::WorkloadIdentity identity = task.identity.value_or(model::WorkloadIdentity{});
    if (!identity.name.empty() && identity.name != "default") return identity;
    identity.name.clear();
    identity.audience.clear();
    return identity;
  };
  return equal(before.identity, after.identity) || equal(in_effect(before), in_effect(after));
}

// A running task follows a change of `max_parallel`.
bool same_template(const model::Template& before, const model::Template& after) {
  if (before.max_parallel == after.max_parallel) return equal(before, after);
  model::Template adjusted = before;
  adjusted.max_parallel = after.max_parallel;
  return equal(adjusted, after);
}

bool same_task(const model::Task& before, const model::Task& after) {
  return before.driver == after.driver && before.user == after.user && before.config == after.config &&
         before.env == after.env && equal(before.artifacts, after.artifacts) && equal(before.vault, after.vault) &&
         std::ranges::equal(before.templates, after.templates, same_template) &&
         equal(before.volume_mounts, after.volume_mounts) && same_default_identity(before, after) &&
         equal(before.identities, after.identities) && equal(before.consul, after.consul) &&
         equal(before.secrets, after.secrets) && equal(before.csi_plugin_config, after.csi_plugin_config) &&
         same_resources(before.resources, after.resources) && same_connect(before.services, after.services) &&
         renders_templates(before.restart_policy) == renders_templates(after.restart_policy) &&
         logs_disabled(before) == logs_disabled(after);
}

// A disk that migrates is sticky, whether or not its job says so.
bool same_disk(std::optional<model::EphemeralDisk> before, std::optional<model::EphemeralDisk> after) {
  if (before && after && after->migrate) before->sticky = after->sticky;
  return equal(before, after);
}

bool same_group(const model::TaskGroup& before, const model::TaskGroup& after) {
  return before.tasks.size() == after.tasks.size() && same_disk(before.ephemeral_disk, after.ephemeral_disk) &&
         equal(before.networks, after.networks) && same_consul(before.consul, after.consul) &&
         equal(before.volumes, after.volumes) && same_connect(before.services, after.services) &&
         keeps_connect_logins(before.services, after.services) &&
         renders_templates(before.restart_policy) == renders_templates(after.restart_policy);
}

}  // namespace

bool is_older(const model::Allocation& alloc, const model::Job& job) {
  return alloc.job == nullptr ||
         std::pair(alloc.job->create_index, alloc.job->version) < std::pair(job.create_index, job.version);
}

bool needs_replacement(const model::Job& before, const model::Job& after, std::string_view group) {
  const model::TaskGroup* const old_group = before.find_group(group);
  const model::TaskGroup* const new_group = after.find_group(group);
  if (old_group == nullptr || new_group == nullptr) return true;
  if (before.redeploy_version != after.redeploy_version) return true;
  if (!same_group(*old_group, *new_group)) return true;
  return std::ranges::any_of(new_group->tasks, [&](const model::Task& task) {
    const model::Task* const old_task = old_group->find_task(task.name);
    return old_task == nullptr || !same_task(*old_task, task) ||
           merged_meta(before, *old_group, *old_task) != merged_meta(after, *new_group, task);
  });
}

}  // namespace core::scheduler
