#include "core/scheduler/update_rule.hpp"

#include <algorithm>

#include "core/base/text.hpp"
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
  // It needs nothing of its node any more, and no change of that node causes an evaluation for it.
  if (alloc.terminal()) return true;
  const SlotIndex slot = cluster_.find(alloc.node_id);
  if (slot == no_slot) {
    // An ineligible, draining or disconnected node may keep its existing allocations.
    const auto node = snapshot_.node(alloc.node_id);
    return node == nullptr || (meets_constraints(*node, group) && !breaks_new_distinctness(alloc, *node, group));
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

// Distinct knows only the nodes that take allocations. A draining or silent node loses its allocations anyway.
bool UpdateRule::breaks_new_distinctness(const model::Allocation& alloc, const model::Node& node,
                                         const model::TaskGroup& group) const {
  if (node.status != model::NodeStatus::ready || node.drain_strategy) return false;
  const auto breaks = [&](const model::Constraint& rule, bool is_of_job) {
    const auto& before = is_of_job ? alloc.job->constraints : alloc.job->find_group(group.name)->constraints;
    const auto is_same = [&](const model::Constraint& old) {
      return old.operand == rule.operand && old.l_target == rule.l_target && old.r_target == rule.r_target;
    };
    if (!looks_at_allocations(rule) || rule.r_target == "false" || std::ranges::any_of(before, is_same)) return false;
    const bool is_by_host = rule.operand == "distinct_hosts";
    const Target property(is_by_host ? std::string_view("${node.unique.id}") : rule.l_target);
    std::int64_t others = 0;
    snapshot_.allocs_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Allocation>& other) {
      if (other->id == alloc.id || other->terminal() || cluster_.is_stopped(*other) ||
          (!is_of_job && other->task_group != group.name))
        return true;
      const auto host = snapshot_.node(other->node_id);
      others += host != nullptr && property.resolve(*host) == property.resolve(node) ? 1 : 0;
      return true;
    });
    return !property.resolve(node) ||
           others >= (is_by_host ? 1 : std::max(base::parse_number<int>(rule.r_target).value_or(1), 1));
  };
  return std::ranges::any_of(job_.constraints, [&](const auto& rule) { return breaks(rule, true); }) ||
         std::ranges::any_of(group.constraints, [&](const auto& rule) { return breaks(rule, false); });
}

}  // namespace core::scheduler
