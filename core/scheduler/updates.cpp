#include "core/scheduler/updates.hpp"

#include <algorithm>

#include "core/describe/compare.hpp"
#include "core/scheduler/roster.hpp"
#include "core/scheduler/update_rule.hpp"

namespace core::scheduler {
namespace {

// Whether the job has changed where the group may run, which may correct the cause of a failure. The allocation must
// fit the job in place, so both versions have the group and its tasks.
bool selects_other_nodes(const model::Allocation& alloc, const model::Job& job, const model::TaskGroup& group) {
  const model::Job& old = *alloc.job;
  const model::TaskGroup& old_group = *old.find_group(group.name);
  return old.datacenters != job.datacenters || old.node_pool != job.node_pool ||
         !describe::equal(old.constraints, job.constraints) ||
         !describe::equal(old_group.constraints, group.constraints) ||
         std::ranges::any_of(group.tasks, [&](const model::Task& task) {
           return !describe::equal(old_group.find_task(task.name)->constraints, task.constraints);
         });
}

}  // namespace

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
  const bool renews_failed = fits_in_place && holder.standing == Standing::failed &&
                             (replaces_failed_ || selects_other_nodes(*holder.alloc, job_, group_));
  const bool needs_another = outdated_.contains(index) || (fits_in_place && holder.index != index) || renews_failed;
  if (forbids_replacement(holder)) {
    // The allocation either reconnects, or repair replaces it once it is lost.
    if (needs_another || (fits_in_place && holder.standing == Standing::cut_off)) ++count_;
    staying_.push_back(holder.alloc);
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
    staying_.push_back(holder.alloc);
    ++counts.ignore;
  }
}

void Updates::replace(const Rollout& rollout, const Rollout::Part& part, std::int32_t starting, Reconciled& out) {
  // Allocations that were disconnected during a successful deployment are updated without a new deployment.
  AllocList going;
  if (rollout.has_succeeded() || !rollout.governs(group_)) {
    going = to_replace_;
  } else if (rollout.goes_on(part) && !to_replace_.empty()) {
    AllocList holders = staying_;
    holders.insert(holders.end(), to_replace_.begin(), to_replace_.end());
    Roster roster(rollout.snapshot(), job_, group_, Roster::Purpose::update, holders);
    roster.add_placements(starting);
    going = roster.take_some(to_replace_);
  }
  for (const model::Allocation* const alloc : going) {
    out.destructive.push_back({.group = &group_,
                               .name = model::alloc_name(job_.id, group_.name, instance_of_.at(alloc->id)),
                               .previous = alloc,
                               .stop_previous = being_updated});
  }
  model::DesiredUpdates& counts = out.updates[group_.name];
  counts.destructive_update += going.size();
  counts.ignore += to_replace_.size() - going.size();
}

}  // namespace core::scheduler
