#include "simulator/rules/jobs/past.hpp"

#include <algorithm>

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

}  // namespace

void Past::asked(WallTime now, std::string_view target) {
  ++disturbances_;
  asked_[std::string(target)] = now;
  asked_[std::string(target.substr(0, target.find('?')))] = now;
}

void Past::granted(WallTime sent, std::string_view target) {
  WallTime& last = granted_[std::string(target)];
  last = std::max(last, sent);
}

std::optional<WallTime> Past::last_asked(const std::string& target) const { return time_in(asked_, target); }
std::optional<WallTime> Past::last_granted(const std::string& target) const { return time_in(granted_, target); }
std::optional<WallTime> Past::silent_since(const std::string& node_id) const { return time_in(silent_since_, node_id); }

void Past::take(const Change& change) {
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
    if (before != nullptr && after != nullptr) take_ending(change.before, before, *after);
  for (const auto& [before, after] : change.allocs)
    if (before == nullptr && !runs_beside(*after))
      endings_[{after->job->create_index, after->task_group}].erase(place_of(*after));
}

namespace {

// Whether the leader task exited on its own. For a service or system job, this counts as a failure.
bool lost_its_leader(const model::Allocation& alloc) {
  return std::ranges::any_of(spec_of(alloc).tasks, [&](const model::Task& task) {
    const auto state = alloc.task_states.find(task.name);
    return task.leader && state != alloc.task_states.end() && state->second.started_at.is_set() &&
           std::ranges::find(state->second.events, "Killing", &model::TaskEvent::type) == state->second.events.end();
  });
}

}  // namespace

void Past::take_ending(const State& state, const Alloc& before, const model::Allocation& after) {
  using How = Ending::How;
  // If an allocation that has just ended is updated in place, move its recorded ending to the new job version.
  if (before->client_terminal() && !has_version(*before, *after.job))
    if (auto ending = endings_[{before->job->create_index, after.task_group}].extract(place_of(after))) {
      ending.mapped().version = after.job->version;
      endings_[{after.job->create_index, after.task_group}].insert(std::move(ending));
    }
  const bool is_evicted = !before->server_terminal() && after.desired_status == model::DesiredStatus::evict;
  disturbances_ += is_evicted ? 1 : 0;
  // Discard the recorded failure if the allocation failed while a plan to preempt or migrate it was in flight.
  const bool is_moved = !before->server_terminal() && after.desired_description == "alloc is being migrated";
  if ((is_evicted || is_moved) && before->client_status == model::ClientStatus::failed && after.job->type != "sysbatch")
    endings_[{after.job->create_index, after.task_group}].erase(place_of(after));
  if (before->terminal() || !after.terminal() || runs_beside(after) || !after.next_allocation.empty()) return;
  Ending ending{.version = after.job->version, .index = after.modify_index};
  if (after.server_terminal()) {
    const bool by_operator = was_asked("/v1/allocation/" + after.id + "/stop");
    if (after.job->type != "batch" || !is_migrating(after)) return;
    const bool is_drained = !by_operator && !has_left(after.node_id) && is_on_draining_node(state, after) &&
                            after.client_status == model::ClientStatus::running;
    ending.how = is_drained ? How::drained : How::interrupted;
  } else if (after.client_status == model::ClientStatus::failed || (!is_batch(*after.job) && lost_its_leader(after))) {
    ending.how = How::failed;
  } else if (!is_batch(*after.job)) {
    return;
  } else if (!ended_by_itself(after)) {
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
