// Task groups: their tasks together, policies, scaling.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "core/jobspec/checks.hpp"
#include "core/jobspec/connect.hpp"

namespace core::jobspec::checks {
namespace {

// The deployment would succeed while the old allocation still waits for the check to pass.
void refuse_ignored_checks(const model::TaskGroup& group, Errors& out) {
  const auto look_at = [&](const std::vector<model::Service>& services) {
    for (const model::Service& service : services)
      for (const model::ServiceCheck& one : service.checks)
        if (one.on_update != "ignore" && group.update->health_check == "task_states")
          out.push_back(fmt::format(
              R"(update.start_before_stop waits for check "{}", so it cannot be used with health_check = "task_states")",
              one.name));
  };
  look_at(group.services);
  for (const model::Task& task : group.tasks) look_at(task.services);
}

constexpr std::int32_t least_disk_mb = 10;

void check_policies(const model::TaskGroup& group, const model::Job& job, Errors& out) {
  Errors inner;
  if (group.restart_policy)
    restart(*group.restart_policy, out);
  else
    out.push_back(fmt::format("Task Group {} should have a restart policy", group.name));
  // Sysbatch jobs of older servers have a policy that says nothing.
  const bool reschedules =
      group.reschedule_policy && (group.reschedule_policy->unlimited || group.reschedule_policy->attempts != 0);
  if ((job.is_per_node()) && reschedules)
    out.emplace_back("System or sysbatch jobs should not have a reschedule policy");
  if (job.is_system()) {
    if (!group.affinities.empty()) out.emplace_back("System jobs may not have an affinity block");
    if (!group.spreads.empty()) out.emplace_back("System jobs may not have a spread block");
  } else {
    if (reschedules && !job.is_sysbatch()) reschedule(*group.reschedule_policy, inner);
    out.insert(out.end(), inner.begin(), inner.end());
    affinities(group.affinities, out);
    spreads(group.spreads, out);
  }
  if (group.update) {
    if (job.is_service() || job.is_system())
      update(*group.update, out);
    else
      out.push_back(fmt::format("Job type \"{}\" does not allow update block", job.type));
    if (group.update->start_before_stop) refuse_ignored_checks(group, out);
    if (job.is_system() && group.update->start_before_stop)
      out.emplace_back(
          "System jobs may not set update.start_before_stop, because a node runs one allocation of each group");
  }
  if (group.migrate) {
    if (job.is_service())
      migrate(*group.migrate, out);
    else
      out.push_back(fmt::format("Job type \"{}\" does not allow migrate block", job.type));
  }
}

void check_disconnect(const model::TaskGroup& group, const model::Job& job, Errors& out) {
  const bool stops_early = job.is_batch() || job.is_service();
  if (group.shutdown_delay && *group.shutdown_delay < Duration{})
    out.emplace_back("ShutdownDelay must be a positive value");
  if (group.max_client_disconnect && *group.max_client_disconnect < Duration{})
    out.emplace_back("max_client_disconnect cannot be negative");
  if (group.stop_after_client_disconnect && *group.stop_after_client_disconnect != Duration{}) {
    if (group.max_client_disconnect)
      out.emplace_back(
          "Task group cannot be configured with both max_client_disconnect and stop_after_client_disconnect");
    if (*group.stop_after_client_disconnect < Duration{})
      out.emplace_back("StopAfterClientDisconnect must be a positive value");
    else if (!stops_early)
      out.emplace_back("stop_after_client_disconnect can only be set in batch and service jobs");
  }
  if (group.max_run_duration) {
    if (*group.max_run_duration <= Duration{}) out.emplace_back("MaxRunDuration must be greater than zero");
    if (!job.runs_to_completion())
      out.push_back(fmt::format("Job type \"{}\" does not allow max_run_duration", job.type));
  }
  if (!group.disconnect) return;
  const model::DisconnectStrategy& disconnect = *group.disconnect;
  static constexpr std::string_view choices[] = {"", "best_score", "longest_running", "keep_original",
                                                 "keep_replacement"};
  if (disconnect.stop_on_client_after) {
    if (*disconnect.stop_on_client_after < Duration{})
      out.emplace_back("disconnect.stop_on_client_after cannot be negative");
    if (!stops_early) out.emplace_back("disconnect.stop_on_client_after can only be set in batch and service jobs");
    if (disconnect.lost_after != Duration{})
      out.emplace_back("disconnect.stop_on_client_after and disconnect.lost_after cannot be used together");
  }
  if (disconnect.lost_after < Duration{}) out.emplace_back("disconnect.lost_after cannot be negative");
  if (std::ranges::find(choices, disconnect.reconcile) == std::end(choices))
    out.push_back(fmt::format("reconcile option is invalid: {}", disconnect.reconcile));
}

void check_scaling(const model::TaskGroup& group, const model::Job& job, Errors& out) {
  if (!group.scaling) return;
  const model::ScalingPolicy& scaling = *group.scaling;
  const std::int64_t min = scaling.min.value_or(0);
  if (min < 0) out.emplace_back("minimum count must be specified and non-negative");
  if (scaling.max < 0) out.emplace_back("maximum count must be specified and non-negative");
  if (min > scaling.max) out.emplace_back("task group count must not be greater than maximum count in scaling policy");
  if (job.is_system() && scaling.enabled) {
    out.push_back(fmt::format("scaling is not allowed for jobs of type \"{}\"", job.type));
    return;
  }
  const std::int64_t count = group.count.value_or(1);
  if (count < min) out.emplace_back("task group count must not be less than minimum count in scaling policy");
  if (count > scaling.max)
    out.emplace_back("task group count must not be greater than maximum count in scaling policy");
}

void check_tasks(const model::TaskGroup& group, const model::Job& job, Errors& out) {
  // The server makes the task of a gateway.
  const bool gateway = std::ranges::any_of(group.services, is_gateway);
  if (group.tasks.empty() && !gateway) out.emplace_back("Missing tasks for task group");
  std::map<std::string, std::size_t> seen;
  std::size_t leaders = 0;
  for (std::size_t i = 0; i < group.tasks.size(); ++i) {
    const model::Task& one = group.tasks[i];
    const auto [first, fresh] = seen.emplace(one.name, i + 1);
    if (one.name.empty())
      out.push_back(fmt::format("Task {} missing name", i + 1));
    else if (!fresh)
      out.push_back(fmt::format("Task {} redefines '{}' from task {}", i + 1, one.name, first->second));
    leaders += one.leader ? 1 : 0;
  }
  if (leaders > 1) out.emplace_back("Only one task may be marked as leader");
  for (const model::Task& one : group.tasks) {
    Errors inner;
    task(one, group, job, inner);
    nest(out, fmt::format("Task {}", one.name), inner);
  }
}

}  // namespace

void group(const model::TaskGroup& group, const model::Job& job, Errors& out) {
  if (group.name.empty()) out.emplace_back("Missing task group name");
  if (has_null(group.name)) out.emplace_back("Task group name contains null character");
  if (group.count.value_or(1) < 0) out.emplace_back("Task group count can't be negative");
  constraints(group.constraints, false, out);
  check_policies(group, job, out);
  if (!group.ephemeral_disk)
    out.push_back(fmt::format("Task Group {} should have an ephemeral disk object", group.name));
  else if (group.ephemeral_disk->size_mb < least_disk_mb)
    out.push_back(fmt::format("minimum DiskMB value is {}; got {}", least_disk_mb, group.ephemeral_disk->size_mb));
  check_disconnect(group, job, out);
  check_scaling(group, job, out);
  volumes(group, job, out);
  networks(group, out);
  services(group, out);
  connect(group, out);
  check_tasks(group, job, out);
}

}  // namespace core::jobspec::checks
