// PLACE: an allocation is placed only for a job that wants it, on a ready and eligible node that meets its constraints
// and has room for it.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/promises/fit.hpp"
#include "simulator/promises/list.hpp"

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
    if (!change.was_right([&](const State& state) { return group_in(state, alloc).is_wanted(); }))
      return "and its job does not want it";
    const auto node_was = [&](const auto& is_fit) {
      return change.was_right([&](const State& state) {
        const auto node = state.node(alloc.node_id);
        return node != nullptr && is_fit(*node);
      });
    };
    if (!node_was([](const model::Node& node) { return node.ready(); })) return "which takes no work";
    if (!node_was([&](const model::Node& node) { return may_run_on(*alloc.job, group, node) != false; }))
      return "which does not meet its constraints";
    if (wants_distinct(*alloc.job, group) && !is_per_node(*alloc.job) && is_not_distinct(change.after, alloc))
      return "against distinct_hosts or distinct_property";
    return overcommitment(change.after, alloc);
  }

  static bool is_not_distinct(const State& state, const model::Allocation& alloc) {
    Allocs others = group_in(state, alloc).allocs;
    std::erase_if(others, [&](const Alloc& other) { return other->id == alloc.id || !is_live(*other); });
    const auto node = state.node(alloc.node_id);
    // Versions that differ may have other constraints, and be placed by the same plan.
    std::erase_if(others, [&](const Alloc& other) {
      return other->create_index == alloc.create_index && !has_version(*other, *alloc.job);
    });
    return node != nullptr && breaks_distinct(state, *alloc.job, spec_of(alloc), *node, others);
  }

  static Wrong overcommitment(const State& state, const model::Allocation& alloc) {
    std::int64_t memory = 0;
    Wrong wrong;
    state.allocs_of_node(alloc.node_id, [&](const Alloc& other) {
      if (other->terminal()) return true;
      memory += memory_of(spec_of(*other));
      if (other->id != alloc.id && share_static_port(spec_of(alloc), spec_of(*other)))
        wrong = fmt::format("where {} has its static port", title_of(*other));
      return true;
    });
    const auto node = state.node(alloc.node_id);
    if (node != nullptr && memory > memory_of(*node))
      return fmt::format("whose allocations then need {} MB of {}", memory, memory_of(*node));
    return wrong;
  }
};

}  // namespace

std::unique_ptr<Promise> make_placement(const Terms& terms, const Past& past) {
  return std::make_unique<Placement>(terms, past);
}

}  // namespace simulator::promises
