#include "simulator/tools/try/step_recorder.hpp"

#include <algorithm>
#include <utility>

#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/listed.hpp"

namespace simulator::trial {
namespace {

// Bounds the cost for large jobs. A shorter outage can be missed, but no task starts so quickly.
constexpr core::Duration min_look_interval = std::chrono::milliseconds(5);

}  // namespace

core::state::Ref<core::model::Node> node_named(const core::state::State& state, const std::string& name) {
  core::state::Ref<core::model::Node> out;
  state.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    if (node->name == name) out = node;
    return !out;
  });
  return out;
}

// Steps begin and end while the job is at rest, so the last view before such a moment is still true at it.
bool StepRecorder::passed() {
  const TrueTime now = cluster_->world().now();
  if (open_ && now >= TrueTime{} + steps_[records_.size()].ends) {
    account_until(TrueTime{} + steps_[records_.size()].ends);
    open_->after = view_;
    records_.push_back(*std::exchange(open_, std::nullopt));
  }
  if (records_.size() == steps_.size()) return true;
  if (!open_ && now >= TrueTime{} + steps_[records_.size()].begins) begin_step();
  if (now >= looked_at_ + min_look_interval) look(now);
  return true;
}

void StepRecorder::begin_step() {
  const Step& step = steps_[records_.size()];
  open_.emplace().before = view_;
  accounted_until_ = TrueTime{} + step.begins;
  for (const std::string& group : step.groups)
    open_->groups[group].fewest_serving = view_.count(group, &Instance::serves);
}

void StepRecorder::look(TrueTime now) {
  const core::state::State* const state = leader_state(*cluster_);
  const TrueTime previous = std::exchange(looked_at_, now);
  if (state == nullptr) return;
  const bool is_state_new = std::exchange(state_index_, state->index()) != state->index();
  if (!is_state_new && !may_have_changed(*cluster_, previous)) return;
  JobView next = view_of(*cluster_, job_, steps_[records_.size()].launched);
  // A check starts to pass without any event, so the change may be older than this look.
  TrueTime changed_at = previous;
  for (const Instance& one : next.instances) changed_at = std::max(changed_at, one.truth.since);
  if (open_) account_until(changed_at > previous ? std::min(changed_at, now) : now);
  view_ = std::move(next);
  note_requests(*state);
  if (!open_) return;
  note_view();
  note_node(*state, now);
}

void StepRecorder::account_until(TrueTime time) {
  const core::Duration span = std::max(time - accounted_until_, core::Duration{});
  accounted_until_ += span;
  const auto serves_too_early = [](const Instance& one) { return one.serves() && one.is_warming_up; };
  for (auto& [name, group] : open_->groups) {
    if (view_.count(name, &Instance::serves) == 0) group.without_instance += span;
    if (view_.count(name, serves_too_early) == view_.count(name, &Instance::serves)) group.unanswered += span;
    if (view_.count(name, serves_too_early) > 0) group.warming_up += span;
    if (const auto share = failing_.find(name); share != failing_.end() && share->second > 0 && span.count() > 0) {
      group.failed_requests += std::chrono::round<core::Duration>(span * share->second);
      group.last_failed_request = accounted_until_ - (TrueTime{} + steps_[records_.size()].begins);
    }
  }
}

void StepRecorder::note_view() {
  for (auto& [name, group] : open_->groups)
    group.fewest_serving = std::min(group.fewest_serving, view_.count(name, &Instance::serves));
  for (const Instance& one : view_.instances)
    if (const auto group = open_->groups.find(one.alloc->task_group); group != open_->groups.end())
      group->second.tasks_run.insert(one.processes.begin(), one.processes.end());
}

void StepRecorder::note_requests(const core::state::State& state) {
  const auto answers = [&](const core::model::Allocation& alloc) {
    return std::ranges::any_of(view_.instances, [&](const Instance& one) {
      return one.alloc->id == alloc.id && one.truth.serves() && !one.is_warming_up;
    });
  };
  for (const core::model::TaskGroup& group : job_.task_groups)
    if (has_listed_service(group))
      failing_[group.name] = failing_share(state, job_.namespace_, view_.job_id, group.name, answers);
}

void StepRecorder::note_node(const core::state::State& state, TrueTime now) {
  const Step& step = steps_[records_.size()];
  const auto node = node_named(state, step.node);
  if (!node) return;
  const core::Duration elapsed = now - (TrueTime{} + step.begins);
  if (!open_->noticed_after && node->status != core::model::NodeStatus::ready) open_->noticed_after = elapsed;
  const bool is_drained = !node->drain_strategy && node->scheduling_eligibility != core::model::Eligibility::eligible;
  if (!open_->drained_after && is_drained) open_->drained_after = elapsed;
}

}  // namespace simulator::trial
