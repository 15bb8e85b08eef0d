#include "core/scheduler/applier.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "core/describe/compare.hpp"
#include "core/model/device_use.hpp"
#include "core/model/stop_reason.hpp"
#include "core/model/volume_use.hpp"
#include "core/scheduler/capacity.hpp"
#include "core/scheduler/holdings.hpp"
#include "core/scheduler/plan_checks.hpp"
#include "core/scheduler/progress.hpp"
#include "core/state/shortlists.hpp"

namespace core::scheduler {
namespace {

/// One node's part of a plan.
struct Part {
  const model::Job* job = nullptr;  // of the placements that name none
  std::uint64_t snapshot_index = 0;
  std::vector<const model::AllocStop*> stops;
  std::vector<const model::Allocation*> placements;
};

/// Does the placement take anything that was not its own before? One that has ended takes nothing.
bool takes_room(const model::Allocation& placement, const model::Allocation* stored) {
  if (stored == nullptr) return true;
  if (stored->client_terminal()) return false;
  return !describe::equal(placement.allocated_resources, stored->allocated_resources);
}

std::string check_updates(const state::State& state, const Part& part) {
  for (const model::Allocation* placement : part.placements) {
    // Only what the scheduler saw as placed carries a create index. Gone or stopped since, it must not come back.
    const auto stored = state.alloc(placement->id);
    if (stored == nullptr && placement->create_index != 0) return "allocation does not exist";
    if (stored != nullptr && stored->server_terminal()) return "allocation is stopped";
    if (stored != nullptr && stored->node_id != placement->node_id) return "allocation is on another node";
  }
  return {};
}

/// A new allocation's devices may have failed or disappeared since the plan's snapshot.
bool lacks_devices(const state::State& state, const model::Node& node, const model::Allocation& placement) {
  for (const auto& [name, task] : placement.allocated_resources.tasks)
    for (const model::AllocatedDevice& held : task.devices)
      for (const std::string& id : held.device_ids)
        if (const auto* const device = model::find_device(node.node_resources.devices, held, id);
            device == nullptr || !device->healthy)
          return state.alloc(placement.id) == nullptr;
  return false;
}

/// New allocations still have their host volumes: another plan may have taken one, or an operator begun to delete it.
std::string check_volumes(const state::State& state, const model::Node& node, const Part& part,
                          const std::vector<const model::Allocation*>& proposed) {
  if (state.table_index(state::Table::host_volumes) == 0) return {};
  for (const model::Allocation* placement : part.placements) {
    const model::VolumeUses uses = model::volume_uses(*placement, "host", part.job);
    if (uses.empty() || state.alloc(placement->id) != nullptr) continue;
    for (const auto& [name, request] : uses) {
      const auto offered = node.host_volumes.find(name);
      if (offered != node.host_volumes.end() && offered->second.id.empty()) continue;
      const auto volume = state.host_volume_on(node.id, name);
      if (volume == nullptr || volume->state != model::HostVolumeState::ready) return "host volume is not ready";
      if (request->sticky && volume->create_index > part.snapshot_index) return "sticky host volume was replaced";
    }
    // A plan also lists failed allocations, to give them a follow-up evaluation.
    for (const model::Allocation* other : proposed)
      if (other != placement && !other->client_terminal() &&
          model::writers_conflict(node, uses, model::volume_uses(*other, "host", part.job)))
        return "conflicting claims for host volume with single-writer";
  }
  return {};
}

/// A replacement that starts only after its old allocation has ended may use that one's resources. Removes such old
/// allocations from `proposed`, and returns them by the ID of their replacement.
std::map<std::string_view, const model::Allocation*> take_handed_over(std::vector<const model::Allocation*>& proposed) {
  std::map<std::string_view, const model::Allocation*> out;
  for (const model::Allocation* next : proposed) {
    if (!next->handover || next->handover->overlaps() || next->terminal()) continue;
    const auto old = std::ranges::find(proposed, next->handover->from, &model::Allocation::id);
    if (old != proposed.end()) out.emplace(next->id, *old);
  }
  for (const auto& [id, old] : out) std::erase(proposed, old);
  return out;
}

/// Decides from the node's totals, without reading its other allocations. Returns nullopt if that is not enough.
std::optional<std::string> check_totals(const state::State& state, const model::Node& node, const Part& part) {
  state::NodeUse use = state.shortlists().use_of(node.id);
  Holdings holdings(node, std::move(use.held));
  std::set<const model::Allocation*> released;
  const auto release = [&](const std::string& id) {
    const auto stored = state.alloc(id);
    if (stored == nullptr || stored->client_terminal() || stored->node_id != node.id ||
        !released.insert(stored.get()).second)
      return;
    use.used -= used_by(stored->allocated_resources);
    holdings.remove(stored->allocated_resources);
  };
  for (const model::AllocStop* stop : part.stops) release(stop->alloc_id);
  for (const model::Allocation* placement : part.placements) release(placement->id);
  // The totals count twice what two allocations share while one waits for the other. So they can always show that the
  // part fits, but not always that it does not.
  bool is_exact = use.successors == 0 && use.stopping.allocs == 0;
  std::optional<std::string> collision;
  for (const model::Allocation* placement : part.placements) {
    if (state.table_index(state::Table::host_volumes) != 0 && !model::volume_uses(*placement, "host", part.job).empty())
      return std::nullopt;
    is_exact = is_exact && !placement->handover && !placement->terminal();
    use.used += used_by(placement->allocated_resources);
    if (!collision) collision = holdings.add(placement->allocated_resources);
  }
  const char* const dimension = exhausted_dimension(capacity_of(node), use.used);
  if (dimension == nullptr && !collision) return "";
  if (!is_exact) return std::nullopt;
  return dimension != nullptr ? dimension : collision;
}

/// Everything that would live on the node fits it, and what is new also fits beside what earlier plans have stopped.
std::string check_fit(const state::State& state, const model::Node& node, const Part& part) {
  for (const model::Allocation* placement : part.placements)
    if (lacks_devices(state, node, *placement)) return "device is missing or unhealthy";
  if (auto why = check_totals(state, node, part)) return std::move(*why);
  std::set<std::string_view> replaced;
  for (const model::AllocStop* stop : part.stops) replaced.insert(stop->alloc_id);
  for (const model::Allocation* placement : part.placements) replaced.insert(placement->id);
  std::vector<const model::Allocation*> proposed = part.placements;
  std::vector<const model::Allocation*> others;
  state.live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->client_terminal() || replaced.contains(alloc->id)) return true;
    (alloc->server_terminal() ? others : proposed).push_back(alloc.get());
    return true;
  });
  const auto handed_over = take_handed_over(proposed);
  if (std::string why = check_volumes(state, node, part, proposed); !why.empty()) return why;
  if (const auto why = fits(node, proposed); why || (others.empty() && handed_over.empty())) return why.value_or("");
  std::vector<const model::Allocation*> added;
  for (const model::Allocation* alloc : proposed)
    (takes_room(*alloc, state.alloc(alloc->id).get()) ? added : others).push_back(alloc);
  if (added.empty()) return {};
  for (const auto& [id, old] : handed_over)
    if (state.alloc(id) != nullptr) others.push_back(old);
  if (const auto why = fits_beside(node, added, others); why || handed_over.empty()) return why.value_or("");
  // The plan's other placements must also fit while the old allocations of its handovers still run.
  std::erase_if(added, [&](const model::Allocation* alloc) {
    const auto old = handed_over.find(alloc->id);
    if (old != handed_over.end()) others.push_back(old->second);
    return old != handed_over.end();
  });
  return added.empty() ? "" : fits_beside(node, added, others).value_or("");
}

/// The rest of a plan relies on the handovers that it closes, and a stop needs no room.
bool closes_handover(const state::State& state, const model::Allocation& stopped) {
  const auto old = stopped.handover ? state.alloc(stopped.handover->from) : nullptr;
  const auto next = state.alloc(stopped.next_allocation);
  return (old != nullptr && model::is_taking_over(stopped, *old)) ||
         (next != nullptr && model::is_taking_over(*next, stopped));
}

/// The plan's new canaries rely on this stop to stay within their number.
bool discards_canary(const model::AllocStop& stop, const model::Allocation& stopped) {
  return has_canary_mark(stopped) && model::stop_reason(stop.desired_description) == model::StopReason::surplus;
}

/// Why the node refuses its part; empty when it does not.
std::string refusal(const state::State& state, std::string_view node_id, const Part& part) {
  if (part.placements.empty()) return {};  // stops always fit
  if (std::string why = check_updates(state, part); !why.empty()) return why;
  const bool harmless = std::ranges::none_of(part.placements, [&](const model::Allocation* placement) {
    return takes_room(*placement, state.alloc(placement->id).get());
  });
  if (harmless) return {};
  const auto node = state.node(node_id);
  if (node == nullptr) return "node does not exist";
  if (node->status == model::NodeStatus::disconnected) return "node is disconnected and contains invalid updates";
  if (node->status != model::NodeStatus::ready) return "node is not ready for placements";
  const bool only_updates = std::ranges::all_of(
      part.placements, [&](const model::Allocation* placement) { return state.alloc(placement->id) != nullptr; });
  if (!only_updates && !node->ready()) return "node is not eligible";
  return check_fit(state, *node, part);
}

/// A stop and the placement that replaces or preempts it are committed together, or not at all.
class StopRule {
 public:
  StopRule(const model::Plan& plan, const std::map<std::string_view, Part>& parts,
           const std::set<std::string_view>& refused)
      : parts_(parts), refused_(refused) {
    if (refused.empty()) return;
    for (const model::Allocation& placement : plan.placements) {
      if (placement.create_index != 0) continue;
      const bool is_accepted = !refused.contains(placement.node_id);
      if (!placement.previous_allocation.empty()) is_replaced_.emplace(placement.previous_allocation, is_accepted);
      for (const std::string& victim : placement.preempted_allocations) is_replaced_.emplace(victim, is_accepted);
    }
  }

  bool passes(const state::State& state, const model::AllocStop& stop, const model::Allocation& stored) const {
    const auto replaced = is_replaced_.find(stop.alloc_id);
    const bool is_node_refused = refused_.contains(stop.node_id);
    if (replaced == is_replaced_.end())
      return !is_node_refused || closes_handover(state, stored) || discards_canary(stop, stored);
    if (replaced->second) return true;  // or else both would run
    // It goes on until the next plan has another place for it, unless it is lost or another placement has its room.
    if (is_node_refused || stored.client_terminal()) return false;
    return stop.client_status != model::ClientStatus::pending ||
           std::ranges::any_of(parts_.at(stop.node_id).placements,
                               [](const auto* one) { return one->create_index == 0; });
  }

 private:
  const std::map<std::string_view, Part>& parts_;
  const std::set<std::string_view>& refused_;
  std::map<std::string_view, bool> is_replaced_;  // by allocation that gives way: whether the new one passes
};

}  // namespace

model::PlanResult evaluate_plan(const state::State& state, const model::Plan& plan,
                                std::vector<Rejection>* rejections) {
  std::map<std::string_view, Part> parts;
  for (const model::AllocStop& stop : plan.stops) parts[stop.node_id].stops.push_back(&stop);
  for (const model::Allocation& placement : plan.placements) parts[placement.node_id].placements.push_back(&placement);
  for (auto& [node_id, part] : parts) {
    part.job = plan.job.get();
    part.snapshot_index = plan.snapshot_index;
  }

  model::PlanResult result;
  if (!is_still_granted(state, plan)) {
    result.refresh_index = state.index();
    return result;
  }
  std::set<std::string_view> refused;
  for (const auto& [node_id, part] : parts) {
    std::string why = refusal(state, node_id, part);
    if (why.empty()) continue;
    refused.insert(node_id);
    result.rejected_nodes.emplace_back(node_id);
    if (rejections != nullptr) rejections->push_back({std::string(node_id), std::move(why)});
  }
  if (!refused.empty()) result.refresh_index = state.index();
  if (!refused.empty() && plan.all_at_once) return result;
  const StopRule rule(plan, parts, refused);
  for (const model::AllocStop& stop : plan.stops)
    if (const auto stored = state.alloc(stop.alloc_id); stored != nullptr && rule.passes(state, stop, *stored))
      result.stops.push_back(stop);
  result.placements.reserve(plan.placements.size());
  for (const model::Allocation& placement : plan.placements) {
    if (refused.contains(placement.node_id)) continue;
    model::Allocation& passed = result.placements.emplace_back(placement);
    // What a drainer or an operator has asked for since the snapshot stays asked for.
    const auto stored = state.alloc(placement.id);
    if (stored == nullptr) continue;
    passed.desired_transition = stored->desired_transition;
    // A plan sets only `lost` and `unknown`. Where the node is back, that would overwrite what its client reports.
    const auto node = passed.client_status == model::ClientStatus::unknown ? state.node(passed.node_id) : nullptr;
    if (node != nullptr && node->status == model::NodeStatus::ready)
      passed.client_status = model::ClientStatus::running;
  }
  return result;
}

void limit_placements(model::PlanResult& result, std::size_t limit) {
  std::set<std::string> spared;
  for (; result.placements.size() > limit; result.placements.pop_back())
    for (const std::string& id : result.placements.back().preempted_allocations) spared.insert(id);
  std::erase_if(result.stops, [&](const model::AllocStop& stop) { return spared.contains(stop.alloc_id); });
}

}  // namespace core::scheduler
