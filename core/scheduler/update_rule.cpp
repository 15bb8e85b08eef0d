#include "core/scheduler/update_rule.hpp"

#include "core/scheduler/job_diff.hpp"

namespace core::scheduler {

UpdateRule::~UpdateRule() {
  for (const model::Allocation* alloc : discounted_) selector_.restore(*alloc);
}

void UpdateRule::discount(const model::Allocation& alloc) {
  if (alloc.terminal()) return;
  selector_.stop(alloc);
  discounted_.push_back(&alloc);
}

UpdateKind UpdateRule::kind_of(const model::Allocation& alloc, const model::TaskGroup& group) {
  if (!is_older(alloc, job_)) return UpdateKind::none;
  if (alloc.job == nullptr || needs_replacement(*alloc.job, job_, group.name)) return UpdateKind::destructive;
  if (can_stay(alloc, group)) return UpdateKind::in_place;
  discount(alloc);
  return UpdateKind::destructive;
}

bool UpdateRule::can_stay(const model::Allocation& alloc, const model::TaskGroup& group) {
  const SlotIndex slot = cluster_.find(alloc.node_id);
  if (slot == no_slot || alloc.terminal()) {
    // An ineligible, draining or disconnected node may keep its existing allocations.
    const auto node = snapshot_.node(alloc.node_id);
    return node == nullptr || meets_constraints(*node, group);
  }
  selector_.stop(alloc);
  bool fits = selector_.can_stay(group, slot, alloc.allocated_resources);
  if (!fits) {
    // A replacement that only fetches shares the resources of its old allocation, so the node may only seem overfull.
    std::vector<const model::Allocation*> fetching;
    snapshot_.live_allocs_of_node(alloc.node_id, [&](const state::Ref<model::Allocation>& next) {
      const auto old = next->handover && !next->handover->overlaps() ? snapshot_.alloc(next->handover->from) : nullptr;
      if (old != nullptr && old->node_id == alloc.node_id && model::is_taking_over(*next, *old) &&
          !cluster_.is_stopped(*next))
        fetching.push_back(next.get());
      return true;
    });
    for (const model::Allocation* next : fetching) cluster_.evict(*next);
    fits = !fetching.empty() && selector_.can_stay(group, slot, alloc.allocated_resources);
    for (const model::Allocation* next : fetching) cluster_.spare(*next);
  }
  selector_.restore(alloc);
  return fits;
}

bool UpdateRule::meets_constraints(const model::Node& node, const model::TaskGroup& group) {
  if (!wants_pool(job_, node.node_pool) || !wants_datacenter(job_, node.datacenter)) return false;
  auto found = rules_.find(group.name);
  if (found == rules_.end()) found = rules_.emplace(group.name, Rules{JobRules(job_), GroupRules(group, false)}).first;
  return found->second.of_job.refuses(node).empty() && found->second.of_group.refuses(node).empty();
}

}  // namespace core::scheduler
