#include "core/scheduler/preemption.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/model/device_use.hpp"

namespace core::scheduler {
namespace {

constexpr std::int32_t least_difference = 10;  // minimum priority difference, as in Nomad
constexpr std::size_t max_nodes = 100;         // nodes tried per allocation

std::int32_t priority_of(const model::Allocation& alloc) { return alloc.job != nullptr ? alloc.job->priority : 0; }

/// The squared distance between the held and the requested resources, each relative to the request. Devices
/// are the scarcest, so their distance comes first.
std::pair<double, double> distance(const Capacity& ask, std::int64_t devices,
                                   const model::AllocatedResources& resources) {
  const auto part = [](std::int64_t wanted, std::int64_t there) {
    if (wanted <= 0) return 0.0;
    const double off = static_cast<double>(wanted - there) / static_cast<double>(wanted);
    return off * off;
  };
  const Capacity held = used_by(resources);
  const double amounts =
      part(ask.cpu, held.cpu) + part(ask.memory_mb, held.memory_mb) + part(ask.disk_mb, held.disk_mb);
  if (devices == 0) return {0, amounts};
  return {part(devices, static_cast<std::int64_t>(model::device_count(resources))), amounts};
}

}  // namespace

// Returns the node's allocations that may be preempted, sorted by lowest priority and then by the closest match to the
// requested resources.
Preemption::Victims Preemption::candidates(const model::TaskGroup& group, SlotIndex slot) const {
  Victims out;
  snapshot_->live_allocs_of_node(cluster_->node(slot).id, [&](const state::Ref<model::Allocation>& alloc) {
    const bool is_own = alloc->namespace_ == job_->namespace_ && alloc->job_id == job_->id;
    if (!alloc->terminal() && !is_own && !cluster_->is_stopped(*alloc) &&
        priority_of(*alloc) + least_difference <= job_->priority)
      out.push_back(alloc);
    return true;
  });
  const Capacity ask = used_by(resources_of(group));
  const std::int64_t devices = devices_requested(group);
  const auto key = [&](const state::Ref<model::Allocation>& alloc) {
    return std::tuple(priority_of(*alloc), distance(ask, devices, alloc->allocated_resources));
  };
  std::ranges::stable_sort(out, {}, key);
  return out;
}

// Among the candidates of the lowest priority, returns the first one whose eviction does the least harm.
Preemption::Victims::iterator Preemption::least_harmful(Victims& sorted) {
  auto best = sorted.begin();
  Harm least = disruption_.harm_of(**best);
  for (auto one = best + 1; one != sorted.end() && priority_of(**one) == priority_of(**best); ++one) {
    const Harm harm = disruption_.harm_of(**one);
    if (harm >= least) continue;
    least = harm;
    best = one;
  }
  return best;
}

void Preemption::set_evicted(const model::Allocation& alloc, bool is_evicted) {
  if (is_evicted)
    cluster_->evict(alloc);
  else
    cluster_->spare(alloc);
  disruption_.count(alloc, is_evicted ? 1 : -1);
}

void Preemption::give_back(const Victims& victims) {
  for (const auto& alloc : victims) set_evicted(*alloc, false);
}

void Preemption::evict(const Victims& victims) {
  for (const auto& alloc : victims) set_evicted(*alloc, true);
}

std::optional<Preemption::Victims> Preemption::evict_until_it_fits(Selector& selector, const model::TaskGroup& group,
                                                                   SlotIndex slot) {
  Victims left = candidates(group, slot);
  // Most nodes of a full cluster cannot help. Find that out before comparing victims.
  for (const auto& alloc : left) cluster_->evict(*alloc);
  const bool can_fit = !left.empty() && selector.select_on(group, slot).has_value();
  for (const auto& alloc : left) cluster_->spare(*alloc);
  if (!can_fit) return std::nullopt;
  Victims chosen;
  for (bool fits = false; !fits; fits = left.empty() || selector.select_on(group, slot).has_value()) {
    const auto next = least_harmful(left);
    set_evicted(**next, true);
    chosen.push_back(*next);
    left.erase(next);
  }
  // A later victim may free enough on its own. Drop unneeded victims, highest priority first.
  for (std::size_t i = chosen.size(); i-- > 0;) {
    const auto alloc = chosen[i];
    set_evicted(*alloc, false);
    if (selector.select_on(group, slot))
      chosen.erase(chosen.begin() + static_cast<std::ptrdiff_t>(i));
    else
      set_evicted(*alloc, true);
  }
  return chosen;
}

std::optional<Preemption::Room> Preemption::find_room(Selector& selector, const model::TaskGroup& group,
                                                      SlotIndex slot) {
  Victims stopping;
  snapshot_->live_allocs_of_node(cluster_->node(slot).id, [&](const state::Ref<model::Allocation>& alloc) {
    if (is_stopping(*alloc)) stopping.push_back(alloc);
    return true;
  });
  evict(stopping);
  const bool is_enough = !stopping.empty() && selector.select_on(group, slot).has_value();
  std::optional<Victims> victims = is_enough ? std::optional(Victims{}) : evict_until_it_fits(selector, group, slot);
  give_back(stopping);
  if (!victims) return std::nullopt;
  const bool is_free_now = stopping.empty() || selector.select_on(group, slot).has_value();
  Harm harm;
  for (const auto& alloc : *victims) {
    set_evicted(*alloc, false);
    harm += disruption_.harm_of(*alloc);
  }
  return Room{std::move(*victims), is_free_now, harm};
}

std::optional<Preemption::Victims> Preemption::make_room(Selector& selector, const model::TaskGroup& group,
                                                         SlotIndex slot) {
  auto room = find_room(selector, group, slot);
  if (!room || !room->is_free_now) return std::nullopt;
  evict(room->victims);
  return std::move(room->victims);
}

std::optional<std::pair<SlotIndex, Preemption::Victims>> Preemption::make_room_anywhere(Selector& selector,
                                                                                        const model::TaskGroup& group) {
  std::optional<std::pair<SlotIndex, Room>> best;
  const auto harm = [](const Room& room) {
    std::int32_t highest = 0;
    for (const auto& alloc : room.victims) highest = std::max(highest, priority_of(*alloc));
    return std::tuple(highest, room.harm, room.victims.size(), !room.is_free_now);
  };
  std::size_t tried = 0;
  for (SlotIndex slot = 0; slot < cluster_->size() && tried < max_nodes; ++slot) {
    if (!selector.feasible(group, slot)) continue;
    auto room = find_room(selector, group, slot);
    if (!room) continue;
    ++tried;
    if (!best || harm(*room) < harm(best->second)) best.emplace(slot, std::move(*room));
  }
  if (!best || !best->second.is_free_now) return std::nullopt;
  evict(best->second.victims);
  return std::pair(best->first, std::move(best->second.victims));
}

}  // namespace core::scheduler
