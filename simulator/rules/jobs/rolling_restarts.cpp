// ROLL: an allocation gets a turn to restart for a template only if it waits for one, and keeps it until it has served
// for `min_healthy_time`. In a group that serves, the roll goes on. Otherwise the waiting tasks are told that it has
// halted. AVAILABLE checks the pace, and TEMPLATES that clients wait for their turns.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "core/model/event_reason.hpp"
#include "simulator/rules/jobs/kill_causes.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class RollingRestarts final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before == nullptr) continue;
      if (after == nullptr || after->terminal()) waiting_since_.erase(before->id);
      if (after == nullptr || after->terminal()) continue;
      if (!waits(*before) && waits(*after)) waiting_since_[after->id] = change.now;
      if (has_turn(*before) == has_turn(*after)) continue;
      for (const Alloc& one : group_in(change.after, *after).allocs)
        if (!one->terminal()) waiting_since_[one->id] = change.now;
      const model::Allocation& alloc = *after;
      if (has_turn(alloc) && judged(!change.was_right([&](const State& state) { return may_get_turn(state, alloc); })))
        return fmt::format("{} gets a turn to restart, although it does not wait for one", title_of(alloc));
      if (!has_turn(alloc) && !change.was_right([&](const State& state) { return is_back(change, state, alloc); }))
        return fmt::format("the turn of {} ends before it has served for min_healthy_time", title_of(alloc));
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups) {
      if (!group.is_wanted()) continue;
      for (const Alloc& alloc : group.allocs) {
        if (!waits(*alloc) && !has_turn(*alloc)) continue;
        if (!is_live(*alloc) || !is_on_ready_node(moment.state, *alloc) ||
            !moment.hosts.works(*moment.state.node(alloc->node_id)))
          continue;
        if (const Wrong owes = owed_to(moment, group, *alloc))
          debts.push_back(fmt::format("{} {}", title_of(*alloc), *owes));
      }
    }
  }

 private:
  static bool has_turn(const model::Allocation& alloc) { return alloc.desired_transition.has_restart_turn(); }
  static bool waits(const model::Allocation& alloc) {
    return std::ranges::any_of(alloc.task_states,
                               [](const auto& task) { return task.second.restart_max_parallel > 0; });
  }
  static model::UpdateStrategy timing_of(const Group& group) {
    if (group.spec->update && group.spec->update->healthy_deadline > 0s) return *group.spec->update;
    return {.min_healthy_time = 10s, .healthy_deadline = 5min};
  }
  static WallTime last_start(const model::Allocation& alloc) {
    WallTime last{0};
    for (const model::Task& task : spec_of(alloc).tasks)
      if (!task.lifecycle) last = std::max(last, alloc.task_states.at(task.name).started_at);
    return last;
  }

  static bool may_get_turn(const State& state, const model::Allocation& alloc) {
    const Alloc then = state.alloc(alloc.id);
    return then != nullptr && waits(*then) && bare_group_in(state, alloc).is_wanted();
  }

  bool is_back(const Change& change, const State& state, const model::Allocation& alloc) const {
    const Alloc then = state.alloc(alloc.id);
    const Group group = bare_group_in(state, alloc);
    if (then == nullptr || !has_turn(*then) || !group.is_wanted()) return false;
    if (then->alloc_modify_index != change.before.alloc(alloc.id)->alloc_modify_index) return false;  // another turn
    if (!is_live(*then) || !is_on_ready_node(state, *then)) return true;
    for (const auto& [name, restarts] : then->desired_transition.restart_turn->tasks)
      if (const model::TaskState& task = then->task_states.at(name);
          task.restart_max_parallel > 0 && task.restarts == restarts)
        return false;
    return counts_as_serving(state, *then) &&
           may_be_over(change.now, last_start(*then), timing_of(group).min_healthy_time);
  }

  Wrong owed_to(const Moment& moment, const Group& group, const model::Allocation& alloc) const {
    const model::UpdateStrategy timing = timing_of(group);
    const auto is_steady = [&](const model::Allocation& one) {
      return is_reported_serving(moment.state, one) &&
             is_over(moment.now, std::max(WallTime{one.modify_time}, moment.calm_since), timing.min_healthy_time) &&
             std::ranges::none_of(one.task_states, [](const auto& task) {
               return task.second.restarts > 0 && task.second.state == model::TaskRunState::pending;
             });
    };
    if (waits(alloc) && !counts_as_serving(moment.state, alloc) && !is_flapping(alloc))
      return fmt::format("does not serve, but has waited for its restart since index {}", alloc.modify_index);
    if (has_turn(alloc)) return is_steady(alloc) ? Wrong("serves, but keeps its turn to restart") : Wrong();
    const auto is_in_service = [&](const Alloc& one) {
      return is_steady(*one) && !is_migrating(*one) && !is_on_draining_node(moment.state, *one) && !is_canary(*one) &&
             one->next_allocation.empty();
    };
    const auto deployment = moment.state.latest_deployment(alloc.namespace_, alloc.job_id);
    if ((deployment == nullptr || !deployment->active()) &&
        std::ranges::count_if(group.allocs, is_in_service) >= group.count() &&
        std::ranges::all_of(group.allocs,
                            [&](const Alloc& one) { return one->server_terminal() || is_in_service(one); }))
      return "gets no turn to restart, although its whole group serves";
    const auto since = waiting_since_.find(alloc.id);
    if (since == waiting_since_.end() || is_told_of_halt(alloc) ||
        !is_over(moment.now, std::max(since->second, moment.calm_since),
                 timing.min_healthy_time + timing.healthy_deadline))
      return std::nullopt;
    return "is not told that its rolling restart has halted";
  }

  // A task keeps only its last ten events.
  static bool is_told_of_halt(const model::Allocation& alloc) {
    constexpr std::size_t kept_events = 10;
    return std::ranges::any_of(alloc.task_states, [](const auto& task) {
      const auto events = events_of_last_run(task.second);
      return events.size() >= kept_events || std::ranges::any_of(events, [](const model::TaskEvent& event) {
               return model::event_reason(event.display_message) == model::EventReason::rolling_restart_halted;
             });
    });
  }

  std::map<std::string, WallTime> waiting_since_;  // by allocation ID: its request, or the last turn in its group
};

}  // namespace

std::unique_ptr<Promise> make_rolling_restarts(const Terms& terms, const Past& past) {
  return std::make_unique<RollingRestarts>(terms, past);
}

}  // namespace simulator::promises
