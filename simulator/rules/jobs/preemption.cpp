// PREEMPT: an allocation is evicted only to make room for a new allocation that would not otherwise fit on the node.
// The new allocation's priority must be at least 10 higher, and preemption must be enabled for its job type. No
// allocation is evicted unnecessarily, or when evicting lower-priority allocations would be enough.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

class Preemption final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before == nullptr || after == nullptr || before->server_terminal()) continue;
      if (after->desired_status != model::DesiredStatus::evict) continue;
      const Alloc winner = change.after.alloc(after->preempted_by_allocation);
      if (winner == nullptr || winner->node_id != after->node_id)
        return fmt::format("{} is evicted, but no allocation uses the freed resources", title_of(*after));
      if (const Wrong wrong = judge(change, *after, *winner))
        return fmt::format("{} is evicted for {}, {}", title_of(*after), title_of(*winner), *wrong);
    }
    return std::nullopt;
  }

 private:
  static Wrong judge(const Change& change, const model::Allocation& victim, const model::Allocation& winner) {
    const model::Job& job = *winner.job;
    const auto is_less_important = [&](const State& state) {
      const Alloc then = state.alloc(victim.id);
      return then != nullptr && then->job->priority + least_priority_difference <= job.priority;
    };
    if (judged(!change.was_right(is_less_important)))
      return fmt::format("although their priorities are {} and {}", victim.job->priority, job.priority);
    if (!change.was_right([&](const State& state) { return may_preempt(state, job); }))
      return fmt::format("although preemption is disabled for {} jobs", job.type);
    const auto was_needed = [&](const State& state) {
      const auto node = state.node(victim.node_id);
      return node != nullptr && !has_room(state, job, spec_of(winner), *node);
    };
    const auto placed_there = std::ranges::count_if(change.allocs, [&](const Edit<model::Allocation>& edit) {
      return edit.before == nullptr && edit.after->node_id == victim.node_id;
    });
    if (placed_there == 1 && !change.was_right(was_needed)) return "which fits without preemption";
    const auto is_placed = [](const Edit<model::Allocation>& edit) { return edit.before == nullptr; };
    const bool is_alone = std::ranges::count_if(change.allocs, is_placed) == 1;
    return is_alone && change.is_undisturbed_since(change.oldest_index) ? judge_victim(change.before, victim, winner)
                                                                        : Wrong();
  }

  static Wrong judge_victim(const State& state, const model::Allocation& victim, const model::Allocation& winner) {
    const model::Job& job = *winner.job;
    Outlook without_the_others{state};
    for (const Alloc& other : without_the_others.of_node(victim.node_id))
      if (other->id != victim.id &&
          (other->server_terminal() || std::ranges::count(winner.preempted_allocations, other->id) > 0))
        without_the_others.removed.push_back(other);
    const auto own = state.node(victim.node_id);
    if (own != nullptr && has_room(without_the_others, job, spec_of(winner), *own))
      return "which does not need the freed resources";
    Wrong wrong;
    state.nodes("", [&](const Ref<model::Node>& node) {
      if ((node == own || !is_per_node(job)) &&
          has_room_by_eviction(state, job, spec_of(winner), *node, victim.job->priority))
        wrong = fmt::format("although lower-priority allocations could be evicted on {}", node->name);
      return !wrong;
    });
    return wrong;
  }
};

}  // namespace

std::unique_ptr<Promise> make_preemption(const Terms& terms, const Past& past) {
  return std::make_unique<Preemption>(terms, past);
}

}  // namespace simulator::promises
