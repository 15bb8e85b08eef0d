// VICTIMS: preemption does not take a service's last serving allocation, or more than `migrate.max_parallel`, if
// evicting another allocation of the same priority on that node would do and would harm no service.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

class Victims final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    std::map<std::string_view, Allocs> winners;  // by node ID
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr && !after->preempted_allocations.empty()) winners[after->node_id].push_back(after);
    if (winners.empty() || !change.is_undisturbed_since(change.oldest_index) ||
        change.before.table_index(core::state::Table::jobs) > change.oldest_index)
      return std::nullopt;
    for (const auto& [node_id, there] : winners) {
      if (there.size() > 1 || !spec_of(*there[0]).networks.empty()) continue;
      for (const std::string& id : there[0]->preempted_allocations)
        if (Wrong wrong = judge(change, *change.before.alloc(id), *there[0]); judged(wrong.has_value())) return wrong;
    }
    return std::nullopt;
  }

 private:
  // Whether the allocation served, and too few of its group serve without it and the change's victims. The order of a
  // plan's placements is unknown, so only the victims on its own node certainly count.
  static bool is_missed(const Change& change, const model::Allocation& alloc, bool certainly) {
    if (alloc.job->type != "service" || !is_reported_serving(change.before, alloc)) return false;
    const Group group = group_in(change.before, alloc);
    const auto left = std::ranges::count_if(group.allocs, [&](const Alloc& other) {
      const State& state = certainly && other->node_id != alloc.node_id ? change.before : change.after;
      return other->id != alloc.id && is_reported_serving(state, *state.alloc(other->id));
    });
    return left == 0 || (group.spec != nullptr &&
                         left < group.count() - (group.spec->migrate ? group.spec->migrate->max_parallel : 1));
  }

  // In the middle of an update, the allocations of one group may differ in size and priority.
  static bool has_one_version(const State& state, const model::Allocation& alloc) {
    return std::ranges::all_of(group_in(state, alloc).allocs, [&](const Alloc& other) {
      return other->terminal() || has_version(*other, *alloc.job);
    });
  }

  static Wrong judge(const Change& change, const model::Allocation& victim, const model::Allocation& winner) {
    if (!is_missed(change, victim, true) || !has_one_version(change.before, victim)) return std::nullopt;
    Outlook outlook{change.before};
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr && after->id != winner.id) outlook.added.push_back(after);
    for (const std::string& id : winner.preempted_allocations)
      if (id != victim.id) outlook.removed.push_back(change.before.alloc(id));
    for (const Alloc& other : outlook.of_node(victim.node_id)) {
      if (other->terminal() || other->job_id == winner.job_id || other->job_id == victim.job_id ||
          other->job->priority != victim.job->priority)
        continue;
      if (is_missed(change, *other, false) || !has_one_version(change.before, *other)) continue;
      Outlook swapped = outlook;
      swapped.removed.push_back(other);
      if (has_room(swapped, *winner.job, spec_of(winner), *change.before.node(victim.node_id)))
        return fmt::format("{} is evicted although its group cannot spare it, and evicting {} would do",
                           title_of(victim), title_of(*other));
    }
    return std::nullopt;
  }
};

}  // namespace

std::unique_ptr<Promise> make_victims(const Terms& terms, const Past& past) {
  return std::make_unique<Victims>(terms, past);
}

}  // namespace simulator::promises
