// Applies changes to deployments: creates them from plans, updates their allocation counters and completes them.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/state/apply.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

using model::DeploymentStatus;

bool is_healthy(const model::Allocation& alloc) {
  return alloc.health().has_value() && *alloc.deployment_status->healthy;
}

}  // namespace

model::Deployment* Apply::deployment_of(const std::string& id) {
  if (id.empty()) return nullptr;
  const auto [place, fresh] = deployments_.try_emplace(id);
  if (fresh)
    if (const auto* row = tables_.rows<Deployments>().find(id)) place->second = {*row->value, false};
  return place->second.value ? &*place->second.value : nullptr;
}

Apply::Error Apply::check_deployment(const std::string& id) const {
  const auto* row = tables_.rows<Deployments>().find(id);
  if (row == nullptr) return fmt::format("Deployment ID \"{}\" couldn't be updated as it does not exist", id);
  if (row->value->active()) return {};
  return fmt::format("Deployment \"{}\" has terminal status \"{}\":", id, describe::text_of(row->value->status));
}

void Apply::begin_deployment(const model::Deployment& deployment) {
  // If the deployment exists, add only the groups that it lacks. The stored state of the other groups may be newer than
  // the plan.
  if (model::Deployment* const known = deployment_of(deployment.id)) {
    for (const auto& [name, group] : deployment.task_groups) known->task_groups.try_emplace(name, group);
    known->status_description = deployment.status_description;
    return mark_changed(*known);
  }
  model::Deployment next = deployment;
  next.create_index = index_;
  next.create_time = next.modify_time = unix_ns();
  deployments_.insert_or_assign(deployment.id, ChangedDeployment{std::move(next), true});
}

// Ignores the change if the deployment has ended, which can happen after the plan was computed.
void Apply::change_deployment(const model::DeploymentChange& change) {
  model::Deployment* const deployment = deployment_of(change.deployment_id);
  if (deployment == nullptr || !deployment->active()) return;
  record_deployment(*deployment, change);
  deployment->status = change.status;
  deployment->status_description = change.status_description;
  // Pausing or resuming a deployment restarts its progress deadline.
  if (change.status == DeploymentStatus::paused || change.status == DeploymentStatus::running)
    for (auto& [name, group] : deployment->task_groups)
      if (group.progress_deadline > Duration{}) group.require_progress_by = after(group.progress_deadline);
  mark_changed(*deployment);
  if (change.status == DeploymentStatus::successful)
    set_stability(deployment->namespace_, deployment->job_id, deployment->job_version, true);
}

// Resizes a system job's deployment after nodes have joined or left. The remaining nodes get a full progress deadline.
void Apply::resize_deployment(const model::DeploymentSize& size) {
  model::Deployment* const deployment = deployment_of(size.deployment_id);
  if (deployment == nullptr || !deployment->active()) return;
  const auto found = deployment->task_groups.find(size.group);
  if (found == deployment->task_groups.end()) return;
  model::DeploymentState& group = found->second;
  group.desired_total = size.desired_total;
  if (!group.promoted) group.desired_canaries = size.desired_canaries;
  if (group.require_progress_by.is_set())
    group.require_progress_by = std::max(group.require_progress_by, after(group.progress_deadline));
  if (deployment->status == DeploymentStatus::running && !deployment->requires_promotion())
    deployment->status_description = model::deployment_text::running;
  mark_changed(*deployment);
}

void Apply::mark_changed(model::Deployment& deployment) {
  deployment.modify_time = unix_ns();
  deployments_.at(deployment.id).changed = true;
}

// Updates the group's counters for an allocation change. The first placement starts the group's progress deadline, and
// each allocation that becomes healthy extends it.
void Apply::count_in_deployment(const model::Allocation* before, const model::Allocation& alloc) {
  if (alloc.deployment_id.empty()) return;
  const bool placed = before == nullptr || before->deployment_id != alloc.deployment_id;
  const bool heard = alloc.health().has_value() &&
                     (placed || !before->health().has_value() || is_healthy(*before) != is_healthy(alloc));
  if (!placed && !heard) return;
  model::Deployment* const deployment = deployment_of(alloc.deployment_id);
  if (deployment == nullptr) return;
  const auto found = deployment->task_groups.find(alloc.task_group);
  if (found == deployment->task_groups.end()) return;
  model::DeploymentState& group = found->second;
  if (placed) ++group.placed_allocs;
  if (placed && alloc.deployment_status && alloc.deployment_status->canary &&
      std::ranges::find(group.placed_canaries, alloc.id) == group.placed_canaries.end())
    group.placed_canaries.push_back(alloc.id);
  const bool healthy = heard && is_healthy(alloc);
  if (heard) {
    if (!placed && before->health().has_value())
      --(is_healthy(*before) ? group.healthy_allocs : group.unhealthy_allocs);
    ++(healthy ? group.healthy_allocs : group.unhealthy_allocs);
  }
  const bool begins = placed && !group.require_progress_by.is_set();
  if (group.progress_deadline > Duration{} && (begins || healthy))
    group.require_progress_by = std::max(group.require_progress_by, after(group.progress_deadline));
  mark_changed(*deployment);
}

void Apply::flush_deployments() {
  for (auto& [id, changed] : deployments_) {
    if (!changed.changed) continue;
    changed.value->modify_index = index_;
    touch(watch::deployment(id));
    tables_.put<Deployments>(std::make_shared<const model::Deployment>(std::move(*changed.value)));
    touch_table(Table::deployments);
  }
}

Apply::Error Apply::on(const UpdateDeployment& command) {
  if (auto error = check_deployment(command.deployment_id); !error.empty()) return error;
  if (command.only_if_current) {
    const model::Deployment& deployment = *tables_.rows<Deployments>().find(command.deployment_id)->value;
    const auto* job = tables_.rows<Jobs>().find(job_key(deployment.namespace_, deployment.job_id));
    if (job == nullptr || job->value->create_index != deployment.job_create_index ||
        job->value->version != deployment.job_version)
      return fmt::format("job \"{}\" has changed since the rollback was prepared", deployment.job_id);
  }
  for (const auto* ids : {&command.healthy, &command.unhealthy})
    for (const std::string& id : *ids) {
      const auto* row = tables_.allocs().find(id);
      if (row == nullptr) return fmt::format("unknown alloc \"{}\"", id);
      if (row->value->deployment_id != command.deployment_id)
        return fmt::format("alloc \"{}\" is not part of deployment \"{}\"", id, command.deployment_id);
    }
  std::vector<model::Evaluation> evals;
  if (command.eval) evals.push_back(*command.eval);
  if (auto error = check_evals(evals); !error.empty()) return error;
  if (command.job != nullptr)
    if (auto error = check_job(*command.job); !error.empty()) return error;

  for (const std::string& id : command.healthy) set_health(id, true);
  for (const std::string& id : command.unhealthy) set_health(id, false);
  if (command.change) change_deployment(*command.change);
  if (command.job != nullptr) {
    // Register the older version again, with its original source.
    const auto* source = tables_.rows<JobSources>().find(
        version_key(job_key(command.job->namespace_, command.job->id), command.job->version));
    const Ref<model::JobSource> before = source != nullptr ? source->value : nullptr;
    register_job(*command.job, evals);
    keep_source(*command.job, before);
  }
  put_evals(evals);
  return {};
}

void Apply::set_health(const std::string& alloc_id, bool healthy) {
  model::Allocation alloc = *tables_.allocs().find(alloc_id)->value;
  if (!alloc.deployment_status) alloc.deployment_status.emplace();
  alloc.deployment_status->healthy = healthy;
  alloc.deployment_status->timestamp = time_;
  alloc.deployment_status->modify_index = index_;
  alloc.modify_index = index_;
  alloc.modify_time = unix_ns();
  put_alloc(std::move(alloc));
}

Apply::Error Apply::on(const PromoteDeployment& command) {
  if (auto error = check_deployment(command.deployment_id); !error.empty()) return error;
  std::vector<model::Evaluation> evals;
  if (command.eval) evals.push_back(*command.eval);
  if (auto error = check_evals(evals); !error.empty()) return error;
  const Ref<model::Deployment> before = tables_.rows<Deployments>().find(command.deployment_id)->value;
  std::vector<std::string> canaries;
  Error missing;
  for (const auto& [name, group] : before->task_groups) {
    if (!command.groups.empty() && std::ranges::find(command.groups, name) == command.groups.end()) continue;
    std::int32_t healthy = 0;
    for (const std::string& id : group.placed_canaries) {
      const auto* row = tables_.allocs().find(id);
      if (row == nullptr || row->value->terminal() || !is_healthy(*row->value)) continue;
      ++healthy;
      canaries.push_back(id);
    }
    if (healthy < group.desired_canaries)
      missing += fmt::format("{}Task group \"{}\" has {}/{} healthy allocations", missing.empty() ? "" : "\n", name,
                             healthy, group.desired_canaries);
  }
  if (!missing.empty()) return missing;

  model::Deployment& deployment = *deployment_of(command.deployment_id);
  for (auto& [name, group] : deployment.task_groups) {
    if (!command.groups.empty() && std::ranges::find(command.groups, name) == command.groups.end()) continue;
    group.promoted = true;
    if (group.progress_deadline > Duration{} && group.require_progress_by.is_set())
      group.require_progress_by = after(group.progress_deadline);
  }
  if (deployment.status == DeploymentStatus::running && !deployment.requires_promotion())
    deployment.status_description = model::deployment_text::running;
  mark_changed(deployment);
  for (const std::string& id : canaries) {
    model::Allocation alloc = *tables_.allocs().find(id)->value;
    alloc.deployment_status->canary = false;
    alloc.deployment_status->modify_index = index_;
    alloc.modify_index = index_;
    alloc.alloc_modify_index = index_;
    put_alloc(std::move(alloc));
  }
  put_evals(evals);
  return {};
}

}  // namespace core::state
