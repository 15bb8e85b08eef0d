#include "core/scheduler/updates.hpp"

#include "core/scheduler/update_rule.hpp"

namespace core::scheduler {

Updates::Updates(const model::Job& job, const model::TaskGroup& group, const Instances& instances, UpdateRule& rule)
    : job_(job), group_(group) {
  for (const auto& [index, holder] : instances.holders()) {
    const UpdateKind kind = rule.kind_of(*holder.alloc, group);
    if (kind == UpdateKind::destructive) outdated_.insert(index);
    if (kind == UpdateKind::in_place) in_place_.insert(index);
  }
}

void Updates::add(std::int32_t index, const Claim& holder, Reconciled& out) {
  model::DesiredUpdates& counts = out.updates[group_.name];
  const bool fits_in_place = in_place_.contains(index);
  const bool needs_another = outdated_.contains(index) || (fits_in_place && holder.index != index);
  // It is listed as running until this plan marks it unknown, but the update must count it as missing.
  const bool only_seems_well =
      (holder.standing == Standing::away || holder.standing == Standing::cut_off) && is_well(*holder.alloc);
  if (forbids_replacement(holder)) {
    // The allocation either reconnects, or repair replaces it once it is lost.
    if (needs_another || (fits_in_place && holder.standing == Standing::cut_off)) ++count_;
    if (!only_seems_well) staying_.push_back(holder.alloc);
    ++counts.ignore;
  } else if (needs_another) {
    to_replace_.push_back(holder.alloc);
    instance_of_.emplace(holder.alloc->id, index);
    ++count_;
  } else if (fits_in_place && holder.standing == Standing::running) {
    out.in_place.push_back({holder.alloc, &group_});
    staying_.push_back(holder.alloc);
    ++counts.in_place_update;
    ++count_;
  } else {
    if (!only_seems_well) staying_.push_back(holder.alloc);
    ++counts.ignore;
  }
}

void Updates::replace(const Rollout& rollout, const Rollout::Part& part, std::int32_t starting, Reconciled& out) {
  // Allocations that were disconnected during a successful deployment are updated without a new deployment.
  std::size_t going = to_replace_.size();
  if (!rollout.has_succeeded()) {
    const std::int32_t allowed = rollout.may_change(group_, part, staying_, !to_replace_.empty()) - starting;
    going = rollout.first_to_go(group_, staying_, to_replace_, allowed);
  }
  for (std::size_t i = 0; i < going; ++i) {
    const model::Allocation* const alloc = to_replace_[i];
    out.destructive.push_back({.group = &group_,
                               .name = model::alloc_name(job_.id, group_.name, instance_of_.at(alloc->id)),
                               .previous = alloc,
                               .stop_previous = being_updated});
  }
  model::DesiredUpdates& counts = out.updates[group_.name];
  counts.destructive_update += going;
  counts.ignore += to_replace_.size() - going;
}

}  // namespace core::scheduler
