#include "core/scheduler/movable.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "core/describe/loose_json.hpp"
#include "core/model/kept_data.hpp"
#include "core/model/serving.hpp"
#include "core/scheduler/balance.hpp"
#include "core/scheduler/device_requests.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/state/arrivals.hpp"

namespace core::scheduler {
namespace {

// Whether the path is certainly in the allocation directory, which a replacement creates again.
bool is_ephemeral_path(std::string_view path) {
  if (path.starts_with("./")) path.remove_prefix(2);
  if (path.starts_with("../alloc")) path.remove_prefix(3);
  const std::string_view first = path.substr(0, path.find_first_of("/:"));
  return !path.contains("..") && (first == "local" || first == "secrets" || first == "alloc" || first == "tmp");
}

std::string data_kept_by(const model::TaskGroup& group) {
  if (!group.volumes.empty()) return fmt::format("it uses the volume \"{}\"", group.volumes.begin()->first);
  if (group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate))
    return "its ephemeral disk is sticky";
  for (const model::Task& task : group.tasks) {
    if (task.csi_plugin_config) return fmt::format("task \"{}\" is a CSI plugin", task.name);
    if (mounts_host_data(task)) return fmt::format("task \"{}\" mounts data from its node", task.name);
  }
  return "";
}

std::string_view change_under_way(const state::State& state, const model::Job& job, const model::Allocation& alloc) {
  const auto node = state.node(alloc.node_id);
  if (!model::is_serving(alloc, node.get())) return "does not serve";
  if (state::is_awaited(*node)) return "is on a node that has not moved to this cluster";
  if (node->drain_strategy || alloc.is_migrating()) return "is being migrated";
  return is_older(alloc, job) ? "has an older job version" : "";
}

}  // namespace

bool mounts_host_data(const model::Task& task) {
  const auto is_ephemeral = [](const model::ConfigMount& mount) {
    return !mount.is_volume && is_ephemeral_path(mount.source);
  };
  const describe::LooseJson config(task.config);
  return !std::ranges::all_of(model::mounts_of(task), is_ephemeral) || !config["volume_driver"].text().empty() ||
         !config["devices"].items().empty() || config["devices"].value().is_object();
}

std::string reason_to_stay(const state::State& state, const model::Job& job, const model::TaskGroup& group) {
  if (!job.is_service()) return fmt::format("it belongs to a {} job", job.type);
  if (job.stop) return "its job is stopped";
  if (!has_preferences(job, group)) return "it has no spread or affinity";
  if (std::string data = data_kept_by(group); !data.empty()) return data;
  // The measure of balance knows only nodes, so a move could exchange a preferred device for another.
  if (DeviceRequests(group).has_affinities()) return "it has an affinity for devices";
  if (group.migrate && group.migrate->max_parallel < 1) return "its migrate.max_parallel is 0";
  if (const auto deployment = state.latest_deployment(job.namespace_, job.id)) {
    if (deployment->active()) return "a deployment is in progress";
    // A replacement might get an earlier version (RepairVersions).
    if (deployment->status == model::DeploymentStatus::failed && deployment->job_version == job.version &&
        deployment->job_create_index == job.create_index)
      return "its deployment has failed";
  }
  std::string reason;
  std::int64_t live = 0;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->terminal() || alloc->task_group != group.name) return true;
    ++live;
    if (const std::string_view what = change_under_way(state, job, *alloc); !what.empty())
      reason = fmt::format("{} {}", alloc->name, what);
    return reason.empty();
  });
  if (!reason.empty() || live == group.count.value_or(1)) return reason;
  return fmt::format("it has {} of {} allocations", live, group.count.value_or(1));
}

}  // namespace core::scheduler
