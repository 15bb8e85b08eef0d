#include "simulator/rules/jobs/past.hpp"

#include <algorithm>

#include "core/model/node_events.hpp"
#include "core/model/run_result.hpp"
#include "core/model/stop_reason.hpp"
#include "simulator/rules/jobs/promise.hpp"

namespace simulator::promises {
namespace {

std::optional<WallTime> time_in(const std::map<std::string, WallTime>& times, const std::string& key) {
  const auto found = times.find(key);
  return found == times.end() ? std::nullopt : std::optional(found->second);
}

// Returns whether the allocation is a canary that runs in addition to the old allocation. This is false for system
// jobs, whose canary replaces the allocation on its node.
bool runs_beside(const model::Allocation& alloc) { return is_canary(alloc) && !is_per_node(*alloc.job); }

bool has_killing_event(const model::Allocation& alloc, const model::Task& task) {
  const auto state = alloc.task_states.find(task.name);
  return state != alloc.task_states.end() &&
         std::ranges::count(state->second.events, "Killing", &model::TaskEvent::type) > 0;
}

// Whether the leader task exited on its own. For a service or system job, this counts as a failure.
bool lost_its_leader(const model::Allocation& alloc) {
  return std::ranges::any_of(spec_of(alloc).tasks, [&](const model::Task& task) {
    const auto state = alloc.task_states.find(task.name);
    return task.leader && state != alloc.task_states.end() && state->second.started_at.is_set() &&
           !has_killing_event(alloc, task);
  });
}

// Whether the change stops the allocation as drained. The drain may have ended while the plan was in flight. A state
// that already has the stop comes from a snapshot, which may no longer show the drain. Only the reason then tells an
// operator's drain from an agent that left. Work that is lost with its node must run again, drained or not.
bool stops_as_drained(const Change& change, const model::Allocation& alloc) {
  return change.was_right([&](const State& state) {
    if (state.index() >= alloc.modify_index)
      return is_migrating(alloc) && stop_reason(alloc) == model::StopReason::drained;
    return alloc.client_status != model::ClientStatus::lost &&
           is_drained_for_good(state, alloc.id, WallTime{alloc.modify_time});
  });
}

// Whether the allocation has reconnected and outlived its replacement, so that it holds its instance again.
bool has_returned(const Change& change, const model::Allocation& before, const model::Allocation& after) {
  const Alloc next = change.after.alloc(after.next_allocation);
  return before.client_status == model::ClientStatus::running && (next == nullptr || next->terminal());
}

}  // namespace

bool was_cut_short(const model::Allocation& alloc) {
  const model::TaskGroup& group = spec_of(alloc);
  if (group.max_run_duration && model::has_timed_out(alloc)) return false;
  const bool has_leader = std::ranges::any_of(group.tasks, &model::Task::leader);
  return std::ranges::any_of(group.tasks, [&](const model::Task& task) {
    return (has_leader ? task.leader : !task.lifecycle) && has_killing_event(alloc, task);
  });
}

bool is_drained_for_good(const State& state, const std::string& alloc_id, WallTime now) {
  const Alloc alloc = state.alloc(alloc_id);
  if (alloc == nullptr || !is_migrating(*alloc)) return false;
  const auto node = state.node(alloc->node_id);
  if (node == nullptr) return false;
  const auto& last = node->last_drain;
  if (last && last->meta.contains("message") && last->meta.at("message") == model::node_event::leave_drain_message)
    return false;
  if (const auto& drain = node->drain_strategy)
    return drain->deadline < Duration{} || (drain->force_deadline.is_set() && drain->force_deadline <= now);
  // The drain of a disconnected node completes at its deadline, before the allocation is stopped.
  return last && last->status == model::DrainStatus::complete && WallTime{alloc->create_time} < last->updated_at;
}

void Past::asked(WallTime now, std::string_view target) {
  ++disturbances_;
  asked_[std::string(target)] = now;
  open_.emplace(target, std::pair(now, WallTime{}));
  asked_[std::string(target.substr(0, target.find('?')))] = now;
}

void Past::granted(WallTime sent, std::string_view target) {
  WallTime& last = granted_[std::string(target)];
  last = std::max(last, sent);
  // An earlier attempt of the same request may still be on its way.
  const auto [first, end] = open_.equal_range(target);
  if (first != end && std::prev(end)->second.first >= sent) std::prev(end)->second.second = now_;
}

void Past::pass_time(WallTime now, WallTime done_before) {
  constexpr Duration work_after_answer = 15s;
  now_ = now;
  std::erase_if(open_, [&](const auto& one) {
    const auto [sent, answered] = one.second;
    return sent < done_before || (answered.is_set() && answered + work_after_answer < now);
  });
}

bool Past::is_requested(std::string_view target) const {
  const std::string start(target.substr(0, target.size() - (target.ends_with('*') ? 1 : 0)));
  const auto next = open_.lower_bound(target.ends_with('*') ? start : start + '?');
  const bool has_longer = next != open_.end() && next->first.starts_with(target.ends_with('*') ? start : start + '?');
  return excused("an operator has just asked for it", assumes_requests_ || has_longer || open_.contains(start));
}

std::optional<WallTime> Past::last_asked(const std::string& target) const { return time_in(asked_, target); }
std::optional<WallTime> Past::last_granted(const std::string& target) const { return time_in(granted_, target); }
std::optional<WallTime> Past::silent_since(const std::string& node_id) const { return time_in(silent_since_, node_id); }

void Past::take(const Change& change) {
  for (const auto& [before, after] : change.jobs)
    if (before == nullptr && !after->parent_id.empty()) launched_.emplace(after->namespace_, after->id);
  for (const auto& [before, after] : change.deployments)
    if (after == nullptr) collected_.push_back({before, change.after.index()});
  for (const auto& [before, after] : change.nodes) {
    ++disturbances_;
    if (after == nullptr || after->status == model::NodeStatus::ready)
      silent_since_.erase((after != nullptr ? after : before)->id);
    else
      silent_since_.try_emplace(after->id, WallTime{0} + std::chrono::seconds(after->status_updated_at));
  }
  for (const auto& [before, after] : change.allocs)
    if (before != nullptr && after != nullptr) take_ending(change, before, *after);
  for (const auto& [before, after] : change.allocs)
    if (before == nullptr && !runs_beside(*after))
      endings_[{after->job->create_index, after->task_group}].erase(place_of(*after));
}

void Past::take_ending(const Change& change, const Alloc& before, const model::Allocation& after) {
  using How = Ending::How;
  // If an allocation that has just ended is updated in place, move its recorded ending to the new job version.
  if (before->client_terminal() && !has_version(*before, *after.job))
    if (auto ending = endings_[{before->job->create_index, after.task_group}].extract(place_of(after))) {
      ending.mapped().version = after.job->version;
      endings_[{after.job->create_index, after.task_group}].insert(std::move(ending));
    }
  const bool is_evicted = !before->server_terminal() && after.desired_status == model::DesiredStatus::evict;
  disturbances_ += is_evicted ? 1 : 0;
  // If the allocation failed while a plan to preempt or migrate it was in flight, the plan decides how it ended.
  const bool is_moved = !before->server_terminal() && after.server_terminal() && is_migrating(after);
  const bool follows_policy = is_moved && after.job->type == "batch" && after.desired_transition.reschedule == true;
  const bool overrides_failure = (is_evicted || is_moved) && !follows_policy &&
                                 before->client_status == model::ClientStatus::failed && after.job->type != "sysbatch";
  if (overrides_failure) endings_[{after.job->create_index, after.task_group}].erase(place_of(after));
  if ((before->terminal() && !overrides_failure) || !after.terminal() || runs_beside(after)) return;
  if (!after.next_allocation.empty() && (follows_policy || !has_returned(change, *before, after))) return;
  Ending ending{.version = after.job->version, .index = after.modify_index};
  if (after.server_terminal()) {
    if (after.job->type != "batch") return;
    const bool is_drained = !follows_policy && stops_as_drained(change, after);
    if (!is_drained && !follows_policy) return;
    ending.how = is_drained ? How::drained : How::interrupted;
  } else if (after.client_status == model::ClientStatus::failed || (!is_batch(*after.job) && lost_its_leader(after))) {
    ending.how = How::failed;
  } else if (!is_batch(*after.job)) {
    return;
  } else if (after.client_status == model::ClientStatus::lost || was_cut_short(after)) {
    if (!is_per_node(*after.job)) return;
    ending.how = How::interrupted;
  }
  endings_[{after.job->create_index, after.task_group}][place_of(after)] = ending;
}

Ref<model::Deployment> Past::deployment_of(const State& state, const model::Job& job) const {
  Ref<model::Deployment> newest;
  const auto take_newer = [&](const Ref<model::Deployment>& one) {
    if (has_version(*one, job) && (newest == nullptr || one->create_index > newest->create_index)) newest = one;
    return true;
  };
  state.deployments_of_job(job.namespace_, job.id, take_newer);
  for (const Collected& gone : collected_)
    if (gone.index <= state.index()) take_newer(gone.deployment);
  return newest;
}

bool Past::is_held(const State& state, const Group& group) const {
  const auto deployment = deployment_of(state, *group.job);
  if (deployment == nullptr) return false;
  return deployment->status == model::DeploymentStatus::paused ||
         deployment->status == model::DeploymentStatus::failed ||
         (deployment->active() && awaits_promotion(*deployment, group.spec->name));
}

const Endings& Past::endings(const model::Job& job, const std::string& group) const {
  static const Endings none;
  const auto found = endings_.find({job.create_index, group});
  return found == endings_.end() ? none : found->second;
}

const std::string& Past::place_of(const model::Allocation& alloc) {
  return is_per_node(*alloc.job) ? alloc.node_id : alloc.name;
}

}  // namespace simulator::promises
