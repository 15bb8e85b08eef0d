#include "core/scheduler/batch_work.hpp"

#include "core/model/killed_tasks.hpp"
#include "core/model/one_off.hpp"
#include "core/model/run_result.hpp"
#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/reconcile.hpp"

namespace core::scheduler {
namespace {

// Whether the allocation was killed before it finished. The client status does not show this, because clients also
// report `complete` for tasks that they killed. A kill at `max_run_duration` counts as normal completion.
bool was_interrupted(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr) return false;
  const bool told_to_stop = alloc.server_terminal() || alloc.is_migrating();
  const bool stopped_by_client = client_stop_time(*group) && away_since(alloc);
  // A kill needs no recorded cause, because a restore can erase the stop that led to it.
  const bool ran_too_long = group->max_run_duration && model::has_timed_out(alloc);
  return (told_to_stop || stopped_by_client || !ran_too_long) && was_killed(alloc, *group);
}

bool is_operators_drain(const model::Node& node) {
  if (!node.last_drain) return true;
  const auto message = node.last_drain->meta.find("message");
  return message == node.last_drain->meta.end() || message->second != leave_drain_message;
}

}  // namespace

bool was_killed(const model::Allocation& alloc, const model::TaskGroup& group) {
  return model::has_killed_main_task(alloc, group);
}

bool ends_batch_work(const model::Node& node, WallTime now) {
  return node.drain_strategy && node.drain_strategy->is_over(now) && is_operators_drain(node);
}

bool has_outlived_drain(const model::Allocation& alloc, const model::Node& node) {
  return node.last_drain && node.last_drain->status == model::DrainStatus::complete &&
         WallTime{alloc.create_time} < node.last_drain->updated_at && is_operators_drain(node);
}

bool is_work_done(const model::Allocation& alloc, const model::Job& job) {
  if (is_older(alloc, job)) return false;
  if (model::is_one_off(job) && alloc.client_terminal()) return true;
  if (alloc.server_terminal() && stop_reason(alloc) == StopReason::drained) return true;
  return alloc.client_status == model::ClientStatus::complete && !was_interrupted(alloc);
}

}  // namespace core::scheduler
