#include "core/scheduler/own_allocs.hpp"

#include <algorithm>

#include "core/scheduler/balance.hpp"
#include "core/scheduler/roster.hpp"

namespace core::scheduler {
namespace {

// The job's allocations that stay once the plan so far and all handovers are carried out.
std::map<SlotIndex, AllocList> staying_by_slot(Pass& pass) {
  std::map<SlotIndex, AllocList> out;
  std::set<std::string_view> replaced;
  for (const model::Allocation& placed : pass.out().plan.placements) {
    if (placed.create_index != 0) continue;
    out[pass.cluster().find(placed.node_id)].push_back(&placed);
    if (placed.handover) replaced.insert(placed.handover->from);
  }
  for (const auto& [id, live] : pass.cluster().live())
    if (const auto alloc = pass.snapshot().alloc(id); alloc != nullptr && !replaced.contains(id))
      if (const auto next = pass.snapshot().alloc(alloc->next_allocation);
          next == nullptr || !model::is_taking_over(*next, *alloc))
        out[live.slot].push_back(alloc.get());
  out.erase(no_slot);
  return out;
}

}  // namespace

Room room_beside(const std::map<SlotIndex, AllocList>& own, Cluster& cluster, Selector& selector,
                 const model::TaskGroup& group) {
  DeviceRequests devices(group);
  const auto fits_beside = [&](const model::Node& node, const AllocList& allocs) {
    Holdings holdings(node);
    Capacity used = ask_with_cores(group, node);
    for (const model::Allocation* const alloc : allocs) {
      holdings.add(alloc->allocated_resources);
      used += used_by(alloc->allocated_resources);
    }
    return exhausted_dimension(capacity_of(node), used) == nullptr && !holdings.refuses(group) &&
           (devices.empty() || devices.offer(node, holdings));
  };
  Room room = Room::no_node;
  for (SlotIndex slot = 0; slot < cluster.size(); ++slot) {
    if (!selector.feasible(group, slot)) continue;
    const auto there = own.find(slot);
    const bool is_kept_apart = selector.is_kept_apart(group, slot);
    if (!is_kept_apart && fits_beside(cluster.node(slot), there != own.end() ? there->second : AllocList{}))
      return Room::possible;
    if (is_kept_apart || there != own.end()) room = Room::own_job;
  }
  return room;
}

bool is_own_obstacle(Pass& pass, const model::TaskGroup& group) {
  return room_beside(staying_by_slot(pass), pass.cluster(), pass.selector(), group) == Room::own_job;
}

SlotIndex slot_that_keeps_balance(Pass& pass, const Missing& missing) {
  const model::Job& job = missing.older != nullptr ? *missing.older : *pass.out().plan.job;
  const model::TaskGroup& group = *missing.group;
  const model::Allocation& old = *missing.takes_over;
  const SlotIndex home = pass.cluster().find(old.node_id);
  if (home == no_slot || missing.rescheduled || !has_preferences(job, group)) return no_slot;
  Selector& selector = pass.selector();
  selector.stop(old);
  const bool can_stay = selector.select_on(group, home).has_value();
  const auto others = staying_by_slot(pass);
  selector.restore(old);
  if (!can_stay || selector.select_on(group, home)) return no_slot;
  std::vector<const model::Node*> nodes;
  for (SlotIndex slot = 0; slot < pass.cluster().size(); ++slot) nodes.push_back(&pass.cluster().node(slot));
  Balance balance(job, group, nodes);
  for (const auto& [slot, allocs] : others)
    balance.change(slot, static_cast<int>(std::ranges::count(allocs, group.name, &model::Allocation::task_group)));
  SlotIndex best = no_slot;
  bool could_worsen = false;
  for (SlotIndex slot = 0; slot < nodes.size(); ++slot) {
    if (!selector.select_on(group, slot)) continue;
    if (balance.cost_on(home).improves_on(balance.cost_on(slot)))
      could_worsen = true;
    else if (best == no_slot || balance.cost_on(slot) < balance.cost_on(best))
      best = slot;
  }
  return !could_worsen ? no_slot : best != no_slot ? best : home;
}

}  // namespace core::scheduler
