// PLACE: an allocation is placed only if its job needs it, and only on a ready, eligible node that meets its
// constraints and has enough capacity.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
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
    if (wants_distinct(*alloc.job, group) && !is_per_node(*alloc.job) && is_not_distinct(change.after, alloc))
      return "which violates distinct_hosts or distinct_property";
    return overcommitment(change.after, alloc);
  }

  static bool is_not_distinct(const State& state, const model::Allocation& alloc) {
    Allocs others = group_in(state, alloc).allocs;
    std::erase_if(others, [&](const Alloc& other) { return other->id == alloc.id || !is_live(*other); });
    const auto node = state.node(alloc.node_id);
    // Ignore allocations of other job versions in the same plan, because those versions may have different constraints.
    std::erase_if(others, [&](const Alloc& other) {
      return other->create_index == alloc.create_index && !has_version(*other, *alloc.job);
    });
    return node != nullptr && breaks_distinct(state, *alloc.job, spec_of(alloc), *node, others);
  }

  static Wrong overcommitment(const State& state, const model::Allocation& alloc) {
    const auto node = state.node(alloc.node_id);
    if (node == nullptr) return std::nullopt;
    Amount needed;
    for (const Alloc& other : Outlook{state}.of_node(node->id))
      if (!other->terminal()) needed += needs_of(spec_of(*other), *node);
    const Amount maximum = capacity_of(*node);
    if (needed.is_within(maximum)) return std::nullopt;
    return fmt::format(
        "where allocations now need {} MHz of CPU, {} MB of memory and {} MB of disk, but the capacity is {} MHz, {} "
        "MB and {} MB",
        needed.cpu_mhz, needed.memory_mb, needed.disk_mb, maximum.cpu_mhz, maximum.memory_mb, maximum.disk_mb);
  }
};

}  // namespace

std::unique_ptr<Promise> make_placement(const Terms& terms, const Past& past) {
  return std::make_unique<Placement>(terms, past);
}

}  // namespace simulator::promises
