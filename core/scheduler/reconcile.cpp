#include "core/scheduler/reconcile.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "core/scheduler/canaries.hpp"
#include "core/scheduler/handovers.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/repair_versions.hpp"
#include "core/scheduler/roster.hpp"
#include "core/scheduler/scale_in.hpp"
#include "core/scheduler/spread_moves.hpp"
#include "core/scheduler/update_rule.hpp"
#include "core/scheduler/updates.hpp"

namespace core::scheduler {
namespace {

using model::Allocation;
using model::ClientStatus;
using Allocs = std::vector<const Allocation*>;

/// Also marks those as lost that were told to stop, on a node that will never say that they did.
std::map<std::string_view, Allocs> allocs_by_group(const state::State& snapshot, const model::Evaluation& eval,
                                                   Reconciled& out) {
  std::map<std::string_view, Allocs> by_group;
  snapshot.allocs_of_job(eval.namespace_, eval.job_id, [&](const state::Ref<Allocation>& alloc) {
    by_group[alloc->task_group].push_back(alloc.get());
    if (alloc->server_terminal() && !alloc->client_terminal() && is_node_gone(snapshot, *alloc)) {
      // Any other reason must stay: `node_lost` would mean that its instance is still wanted, or its work not done.
      const StopReason reason = stop_reason(*alloc);
      const bool is_wanted = reason == StopReason::migration || reason == StopReason::other;
      out.stops.push_back({alloc.get(), is_wanted ? lost_with_node : description_of(reason), ClientStatus::lost});
    }
    return true;
  });
  return by_group;
}

void stop_all(const state::State& snapshot, const Allocs& allocs, Reconciled& out) {
  for (const Allocation* alloc : allocs) {
    if (alloc->terminal()) continue;
    if (is_node_gone(snapshot, *alloc))
      out.stops.push_back({alloc, lost_with_node, ClientStatus::lost});
    else
      out.stops.push_back({alloc, not_needed});
    ++out.updates[alloc->task_group].stop;
  }
}

/// A group that is removed or scaled to zero starts fresh if it returns: what has ended holds no instance any more.
void retire_ended(const Allocs& allocs, Reconciled& out) {
  std::set<std::string_view> stopped;
  for (const Stop& stop : out.stops) stopped.insert(stop.alloc->id);
  for (const Allocation* alloc : allocs) {
    if (alloc->server_terminal() || !alloc->client_terminal() || stopped.contains(alloc->id)) continue;
    out.stops.push_back({alloc, not_needed});
    ++out.updates[alloc->task_group].stop;
  }
}

/// Leads one group through the parts.
class GroupPass {
 public:
  GroupPass(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group, const Allocs& allocs,
            WallTime now, Rollout& rollout, Reconciled& out)
      : snapshot_(snapshot),
        job_(job),
        group_(group),
        allocs_(allocs),
        count_(std::max(0, group.count.value_or(1))),
        now_(now),
        rollout_(rollout),
        out_(out),
        part_(rollout.part_of(group)),
        progress_(part_.known ? rollout.current_id() : std::string_view(), allocs),
        repair_(snapshot, job, group, now, out),
        canaries_(snapshot, group, rollout, repair_),
        handovers_(snapshot, job, group, now, rollout, out) {}

  void run(const model::Evaluation& eval, UpdateRule& rule) {
    Instances instances = assign_instances(eval);
    handovers_.settle(instances, repair_);
    for (const Allocation* alloc : handovers_.set_aside()) rule.discount(*alloc);
    for (const Instances::Surplus& one : instances.surplus()) rule.discount(*one.claim.alloc);
    Updates updates(job_, group_, instances, rule);
    // Decided once, when the group joins a deployment, and before repair chooses a version.
    if (may_join() && !updates.outdated().empty()) part_.state.desired_canaries = group_.update->canary;
    if (!updates.outdated().empty() || !stand_ins_.empty() || (part_.known && part_.state.desired_total >= count_))
      updates.replace_failed();
    keep_spread(updates);
    // A lower count is part of the new version, so it waits for the promotion too.
    beyond_count_ = instances.take_back(part_.canarying() ? nullptr : &stand_ins_);
    repair_.clear_away(instances);
    const std::int32_t put_off = repair(instances, updates);
    if (part_.canarying())
      out_.updates[group_.name].ignore +=
          canaries_.keep_up(part_.state.desired_canaries, instances, updates.outdated());
    updates.replace(rollout_, part_, repair_.starting() + handovers_.uncounted(), out_);
    handovers_.begin(out_.destructive);
    handovers_.begin(out_.missing);
    note_dispensable();
    note_leaving(instances, updates);
    report(updates, put_off);
  }

 private:
  bool may_join() const {
    return !part_.known && rollout_.governs(group_) && !rollout_.has_succeeded() && !rollout_.has_failed();
  }

  Instances assign_instances(const model::Evaluation& eval) {
    const Classifier classifier(snapshot_, job_, eval, now_, rollout_, progress_);
    std::vector<Claim> all;
    all.reserve(allocs_.size());
    for (const Allocation* alloc : allocs_) all.push_back(classifier.claim_of(*alloc));
    handovers_.take(all);
    std::vector<Claim> claims;
    for (const Claim& claim : all) {
      if (claim.standing == Standing::over || canaries_.take(claim)) continue;
      (claim.standing == Standing::vacated ? vacated_ : claims).push_back(claim);
    }
    Instances instances(group_, claims);
    stand_ins_ = stand_ins(snapshot_, job_, group_, instances.holders(), now_);
    moves_ = spread_moves(snapshot_, job_, group_, instances.holders(), stand_ins_, now_);
    instances.limit_to(count_);
    if (!has_fixed_indexes(job_, group_)) instances.fill_from_surplus(count_, job_, rollout_);
    return instances;
  }

  /// An update places its replacements by the spread anyway, and a handover has taken an instance already.
  void keep_spread(const Updates& updates) {
    if (!updates.outdated().empty() || !handovers_.set_aside().empty() || !rollout_.goes_on(part_)) moves_.clear();
    for (const SpreadMove& move : moves_)
      if (move.stands_in) stand_ins_.insert(move.higher->index());
    if (!moves_.empty()) out_.spread_moves.emplace(group_.name, moves_);
  }

  /// Hands the holders that stay to `updates`. Returns how many other instances get the current version only later.
  std::int32_t repair(const Instances& instances, Updates& updates) {
    const RepairVersions versions(snapshot_, job_, group_, rollout_, part_, instances, updates.outdated(), vacated_);
    out_.is_held = out_.is_held || versions.is_held();
    std::int32_t put_off = 0;
    for (const auto& [index, holder] : instances.holders()) {
      const Repair::Version version = versions.of_replacement(index, holder);
      if (!repair_.mend(index, holder, version, false))
        updates.add(index, holder, out_);
      else if (version != nullptr)
        ++put_off;
    }
    empty_ = instances.empty_indexes(count_);
    Repair::Version filling;  // an earlier version that an empty instance gets
    for (const std::int32_t index : empty_) {
      const auto version = versions.of_empty(index);
      if (version && *version != nullptr) filling = *version;
      if (version) repair_.fill(index, *version, false);
      if (!version || *version != nullptr) ++put_off;
    }
    for (const auto& [index, holder] : beyond_count_)
      if ((!part_.canarying() && holder.standing != Standing::running) ||
          !repair_.mend(index, holder, versions.of_replacement(index, holder), false))
        ++out_.updates[group_.name].ignore;
    if (part_.canarying()) refill_beyond_count(instances, filling);
    return put_off;
  }

  bool has_holder(const Instances& instances, std::int32_t index) const {
    return instances.holders().contains(index) || beyond_count_.contains(index);
  }

  /// Until the promotion, the old version also gets back the instances above the new count that it has lost since.
  void refill_beyond_count(const Instances& instances, const Repair::Version& filling) {
    for (const Claim& claim : vacated_) {
      const Allocation& alloc = *claim.alloc;
      if (alloc.job == nullptr || alloc.modify_index < job_.job_modify_index || has_holder(instances, claim.index))
        continue;
      const model::TaskGroup* const old = alloc.job->find_group(group_.name);
      const auto total = std::ssize(instances.holders()) + std::ssize(beyond_count_) + std::ssize(empty_);
      if (old == nullptr || total >= old->count.value_or(1) || std::ranges::count(empty_, claim.index) > 0) continue;
      const auto is_its_version = [&](const Repair::Version& version) {
        return version != nullptr && version->job_modify_index == alloc.job->job_modify_index;
      };
      const auto has_its_version = [&](const auto& holder) { return is_its_version(holder.second.alloc->job); };
      if (!is_its_version(filling) && std::ranges::none_of(instances.holders(), has_its_version)) continue;
      empty_.push_back(claim.index);
      repair_.fill(claim.index, alloc.job, false);
    }
  }

  /// Those that the new count does not need give way first, and then others within `max_parallel`. None does while a
  /// stopping allocation is about to free room.
  void note_dispensable() {
    const auto frees_room = [&](const Allocation* alloc) {
      const auto node =
          alloc->server_terminal() && !alloc->client_terminal() ? snapshot_.node(alloc->node_id) : nullptr;
      return node != nullptr && node->ready();
    };
    if (beyond_count_.empty() || !moves_.empty() || std::ranges::any_of(allocs_, frees_room)) return;
    Allocs above;
    for (const auto& [index, holder] : std::views::reverse(beyond_count_))
      if (holder.standing == Standing::running && snapshot_.node(holder.alloc->node_id)->ready())
        above.push_back(holder.alloc);
    std::set<std::string_view> gone;
    for (const Stop& stop : out_.stops) gone.insert(stop.alloc->id);
    Allocs others = allocs_;
    for (const auto purpose : {Roster::Purpose::lower_count, Roster::Purpose::update}) {
      for (Allocs* list : {&above, &others})
        std::erase_if(*list, [&](const Allocation* one) { return gone.contains(one->id); });
      for (const Allocation* alloc : Roster(snapshot_, job_, group_, purpose, others, {.now = now_}).take_some(above))
        gone.insert(out_.dispensable.emplace_back(alloc)->id);
    }
  }

  void note_leaving(const Instances& instances, const Updates& updates) {
    const auto is_outdated = [&](const Allocation& alloc) {
      if (!is_older(alloc, job_) || rollout_.has_failed()) return false;
      const auto holder = instances.holders().find(alloc.index());
      return holder == instances.holders().end() || holder->second.alloc != &alloc ||
             updates.outdated().contains(holder->first);
    };
    for (const Allocation* alloc : allocs_)
      if (!alloc->terminal() && (alloc->desired_transition.migrate.value_or(false) || is_outdated(*alloc)))
        out_.leaving.push_back(alloc);
  }

  /// Tells the deployment whether the group joins it, and whether something of it is still to be done.
  void report(const Updates& updates, std::int32_t put_off) {
    const std::vector<std::int32_t>& renewed = repair_.renewed();
    const bool changed = updates.count() > 0 || !updates.outdated().empty();
    const bool joins =
        may_join() &&
        (changed || std::ranges::all_of(allocs_, [&](const Allocation* alloc) { return is_older(*alloc, job_); }));
    if (joins) part_.state.desired_total = updates.count() + static_cast<std::int32_t>(renewed.size()) + put_off;
    const bool unproven = std::ranges::any_of(renewed, [&](std::int32_t index) { return !progress_.is_proven(index); });
    // An instance that was not counted at the start cannot keep it open: no deadline would end that wait.
    const bool open =
        part_.known && (changed || (unproven && !progress_.is_done(part_.state)) || progress_.is_waiting());
    rollout_.settle(group_, std::move(part_), joins, open);
  }

  const state::State& snapshot_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  const Allocs& allocs_;
  const std::int32_t count_;
  WallTime now_;
  Rollout& rollout_;
  Reconciled& out_;
  Rollout::Part part_;
  Progress progress_;
  Repair repair_;
  Canaries canaries_;
  Handovers handovers_;
  std::vector<Claim> vacated_;
  std::map<std::int32_t, Claim> beyond_count_;  // the stand-ins, or until a promotion all holders above the count
  std::set<std::int32_t> stand_ins_;
  std::vector<SpreadMove> moves_;
  std::vector<std::int32_t> empty_;  // the indexes of the instances without a holder
};

}  // namespace

Reconciled reconcile(const state::State& snapshot, const model::Job& job, const model::Evaluation& eval, WallTime now,
                     bool deployments, UpdateRule& rule) {
  Reconciled out;
  Rollout rollout(snapshot, &job, eval, deployments);
  auto by_group = allocs_by_group(snapshot, eval, out);
  for (const auto& [name, allocs] : by_group)
    if (job.find_group(name) == nullptr) stop_all(snapshot, allocs, out);
  for (const Stop& stop : out.stops) rule.discount(*stop.alloc);
  for (const model::TaskGroup& group : job.task_groups)
    GroupPass(snapshot, job, group, by_group[group.name], now, rollout, out).run(eval, rule);
  for (const auto& [name, allocs] : by_group) {
    const model::TaskGroup* const group = job.find_group(name);
    if (group == nullptr || group->count == 0) retire_ended(allocs, out);
  }
  out.rollout = rollout.finish();
  return out;
}

Reconciled stop_job(const state::State& snapshot, const model::Evaluation& eval) {
  Reconciled out;
  for (const auto& [name, allocs] : allocs_by_group(snapshot, eval, out)) stop_all(snapshot, allocs, out);
  out.rollout = Rollout(snapshot, nullptr, eval, true).finish();
  return out;
}

}  // namespace core::scheduler
