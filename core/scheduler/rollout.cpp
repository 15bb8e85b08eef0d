#include "core/scheduler/rollout.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace core::scheduler {
namespace {

using model::DeploymentStatus;
namespace text = model::deployment_text;

// Returns the final status of a completed deployment. If no allocation became healthy, as when a system job loses all
// its nodes, the deployment is cancelled, because success would mark an untested version as stable.
model::DeploymentChange end_of(const model::Deployment& complete) {
  if (std::ranges::all_of(complete.task_groups, [](const auto& group) { return group.second.healthy_allocs == 0; }))
    return {complete.id, DeploymentStatus::cancelled, "Cancelled because no node can run the job"};
  return {complete.id, DeploymentStatus::successful, std::string(text::successful)};
}

}  // namespace

Rollout::Rollout(const state::State& snapshot, const model::Job* job, const model::Evaluation& eval, bool acts)
    : snapshot_(&snapshot), job_(job), priority_(eval.priority), acts_(acts) {
  latest_ = snapshot.latest_deployment(eval.namespace_, eval.job_id);
  if (latest_ == nullptr) return;
  const auto cancel = [&](std::string_view why) {
    if (latest_->active()) changes_.push_back({latest_->id, DeploymentStatus::cancelled, std::string(why)});
  };
  if (job == nullptr || job->stop) {
    cancel(text::stopped_job);
    return;
  }
  if (latest_->job_create_index != job->create_index || latest_->job_version != job->version) {
    cancel(text::newer_job);
    return;
  }
  succeeded_ = latest_->status == DeploymentStatus::successful;
  if (succeeded_ || latest_->status == DeploymentStatus::cancelled) return;
  current_ = latest_;
  for (const auto& [name, group] : current_->task_groups)
    canaries_.insert(group.placed_canaries.begin(), group.placed_canaries.end());
}

bool Rollout::governs(const model::TaskGroup& group) const {
  return acts_ && group.update && group.update->max_parallel > 0;
}

bool Rollout::is_paused() const {
  return current_ != nullptr &&
         (current_->status == DeploymentStatus::paused || current_->status == DeploymentStatus::pending ||
          current_->status == DeploymentStatus::initializing);
}

bool Rollout::has_failed() const { return current_ != nullptr && current_->status == DeploymentStatus::failed; }

bool Rollout::goes_on(const Part& part) const { return !is_paused() && !has_failed() && !part.canarying(); }

Rollout::Part Rollout::part_of(const model::TaskGroup& group) const {
  if (current_ != nullptr)
    if (const auto found = current_->task_groups.find(group.name); found != current_->task_groups.end())
      return {true, found->second};
  Part out;
  if (!governs(group)) return out;
  out.state.auto_revert = group.update->auto_revert;
  out.state.auto_promote = group.update->auto_promote;
  out.state.progress_deadline = group.update->progress_deadline;
  return out;
}

void Rollout::settle(const model::TaskGroup& group, Part part, bool begins, bool open) {
  const model::DeploymentState& state = part.state;
  const bool healthy = state.healthy_allocs >= std::max(state.desired_total, state.desired_canaries);
  if (open || (part.known && (!healthy || part.canarying()))) complete_ = false;
  if (part.known || !begins || !governs(group) || state.desired_total == 0) return;
  complete_ = false;
  if (begun_ == nullptr) {
    // Create a deployment, or copy the one that another group started in an earlier evaluation.
    begun_ =
        current_ != nullptr ? std::make_shared<model::Deployment>(*current_) : std::make_shared<model::Deployment>();
    begun_->namespace_ = job_->namespace_;
    begun_->job_id = job_->id;
    begun_->job_version = job_->version;
    begun_->job_modify_index = job_->modify_index;
    begun_->job_spec_modify_index = job_->job_modify_index;
    begun_->job_create_index = job_->create_index;
    begun_->eval_priority = priority_;
    if (current_ == nullptr) begun_->status_description = text::running;
  }
  begun_->task_groups.insert_or_assign(group.name, std::move(part.state));
}

Rollout::Result Rollout::finish() {
  if (current_ != nullptr && current_->active() && !is_paused() && begun_ == nullptr && complete_)
    changes_.push_back(end_of(*current_));
  if (begun_ != nullptr && begun_->requires_promotion())
    begun_->status_description = begun_->promotes_itself() ? text::promotes_itself : text::needs_promotion;
  const bool goes_on = current_ != nullptr && current_->active();
  return {std::move(begun_), std::move(changes_), goes_on ? current_ : nullptr};
}

}  // namespace core::scheduler
