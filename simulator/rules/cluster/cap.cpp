#include "simulator/rules/cluster/cap.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "core/scheduler/capacity.hpp"

namespace simulator::checkers {
namespace {

// One that was lost holds nothing, though its client may report it as running while the plan is on its way.
std::optional<std::string> in_the_room_of_stopping(const core::state::State& state,
                                                   const core::state::ApplyPlanResult& plan,
                                                   const std::string& node_id) {
  const auto node = state.node(node_id);
  std::set<std::string_view> of_the_plan;
  std::vector<const core::model::Allocation*> added;
  for (const core::model::AllocStop& stop : plan.stops) of_the_plan.insert(stop.alloc_id);
  for (const core::model::Allocation& placed : plan.placements) {
    if (placed.node_id != node_id || placed.create_index != 0) continue;
    added.push_back(&placed);
    of_the_plan.insert(placed.id);
  }
  if (!node || added.empty()) return std::nullopt;
  std::vector<const core::model::Allocation*> others;
  state.allocs_of_node(node_id, [&](const core::state::Ref<core::model::Allocation>& alloc) {
    const bool was_lost = std::ranges::count(alloc->alloc_states, "lost", &core::model::AllocStateChange::value) != 0;
    if (!of_the_plan.contains(alloc->id) && !was_lost) others.push_back(alloc.get());
    return true;
  });
  const auto exhausted = core::scheduler::fits_beside(*node, added, others);
  if (!exhausted) return std::nullopt;
  return fmt::format("{} was given an allocation while others that are stopping still hold its {}", node->name,
                     *exhausted);
}

}  // namespace

std::optional<std::string> over_capacity(const core::state::State& state, const std::string& node_id) {
  const auto node = state.node(node_id);
  if (!node) return std::nullopt;
  std::vector<core::state::Ref<core::model::Allocation>> held;
  std::vector<const core::model::Allocation*> live;
  state.allocs_of_node(node_id, [&](const core::state::Ref<core::model::Allocation>& alloc) {
    if (alloc->terminal()) return true;
    held.push_back(alloc);
    live.push_back(&*held.back());
    return true;
  });
  const auto exhausted = core::scheduler::fits(*node, live);
  if (!exhausted) return std::nullopt;
  if (exhausted->empty()) return std::nullopt;
  return fmt::format("{} has {} live allocations, which exceed its capacity ({})", node->name, live.size(), *exhausted);
}

std::optional<std::string> Cap::committed(const Commit& commit) {
  if (commit.command == nullptr) return std::nullopt;
  std::set<std::string> nodes;
  const auto* const plan = core::base::get_if<core::state::ApplyPlanResult>(commit.command);
  if (plan != nullptr) {
    for (const core::model::Allocation& placed : plan->placements) nodes.insert(placed.node_id);
  } else if (const auto* node = core::base::get_if<core::state::RegisterNode>(commit.command)) {
    nodes.insert(node->node.id);
  }
  for (const std::string& node : nodes) {
    if (auto wrong = over_capacity(commit.sight.state, node)) return wrong;
    if (plan == nullptr) continue;
    if (auto wrong = in_the_room_of_stopping(commit.sight.state, *plan, node)) return wrong;
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
