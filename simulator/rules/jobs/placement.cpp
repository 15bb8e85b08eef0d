// PLACE: an allocation is placed only if its job needs it, and only on a ready, eligible node that meets its
// constraints and has enough capacity beside the allocations that are still stopping. A node never shrinks below what
// its allocations need.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

class Placement final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr)
        if (const Wrong wrong = judge(change, *after))
          return fmt::format("{} is placed on {}, {}", title_of(*after), after->node_name, *wrong);
    for (const auto& [before, after] : change.nodes) {
      if (after == nullptr ||
          (before != nullptr && promises::capacity_of(*before).is_within(promises::capacity_of(*after))))
        continue;
      Allocs live = Outlook{change.after}.of_node(after->id);
      std::erase_if(live, [](const Alloc& alloc) { return alloc->terminal(); });
      std::erase_if(live, [&](const Alloc& alloc) {
        return outgoing_of(change.after, *alloc) != nullptr && !alloc->handover->overlaps();
      });
      if (const Wrong wrong = overcommitment(*after, live))
        return fmt::format("{} registers, and its {}", after->name, *wrong);
    }
    return std::nullopt;
  }

 private:
  static Wrong judge(const Change& change, const model::Allocation& alloc) {
    const model::TaskGroup& group = spec_of(alloc);
    if (!change.was_right([&](const State& state) { return bare_group_in(state, alloc).is_wanted(); }))
      return "but its job does not need it";
    const auto node_was = [&](const auto& is_fit) {
      return change.was_right([&](const State& state) {
        const auto node = state.node(alloc.node_id);
        return node != nullptr && is_fit(*node);
      });
    };
    if (!node_was([](const model::Node& node) { return node.ready(); })) return "which is not ready or not eligible";
    if (!node_was([&](const model::Node& node) { return may_run_on(*alloc.job, group, node) != false; }))
      return "which does not meet its constraints";
    if (wants_distinct(*alloc.job, group) && !is_per_node(*alloc.job) && judged(is_not_distinct(change.after, alloc)))
      return "which violates distinct_hosts or distinct_property";
    const auto node = change.after.node(alloc.node_id);
    const Wrong excess = node == nullptr ? Wrong() : overcommitment(*node, holders_on(change, node->id));
    return excess ? Wrong("where " + *excess) : Wrong();
  }

  static bool is_not_distinct(const State& state, const model::Allocation& alloc) {
    Allocs others = group_in(state, alloc).allocs;
    std::erase_if(others, [&](const Alloc& other) {
      return other->id == alloc.id || !is_live(*other) || takes_place_of(alloc, *other);
    });
    // Another allocation and its successor on the same node count once if they never run together.
    std::erase_if(others, [all = others](const Alloc& other) {
      return std::ranges::any_of(
          all, [&](const Alloc& next) { return next->node_id == other->node_id && takes_place_of(*next, *other); });
    });
    const auto node = state.node(alloc.node_id);
    // Ignore allocations of other job versions in the same plan, because those versions may have different constraints.
    std::erase_if(others, [&](const Alloc& other) {
      return other->create_index == alloc.create_index && !has_version(*other, *alloc.job);
    });
    return node != nullptr && breaks_distinct(state, *alloc.job, spec_of(alloc), *node, others);
  }
};

}  // namespace

std::unique_ptr<Promise> make_placement(const Terms& terms, const Past& past) {
  return std::make_unique<Placement>(terms, past);
}

}  // namespace simulator::promises
