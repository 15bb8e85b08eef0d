// Service and batch jobs: what reconcile() finds missing is placed where the selector says.
#include <map>
#include <utility>

#include "core/model/volume_use.hpp"
#include "core/scheduler/follow_ups.hpp"
#include "core/scheduler/own_allocs.hpp"
#include "core/scheduler/pass.hpp"
#include "core/scheduler/roster.hpp"
#include "core/scheduler/spread_moves.hpp"
#include "core/scheduler/update_rule.hpp"

namespace core::scheduler {
namespace {

constexpr std::size_t max_volume_waits = 10;  // listed for each group
constexpr int max_failed_walks = 16;          // for each group whose instances need different volumes

/// The nodes where the allocation that is replaced, or one before it, has failed.
std::vector<SlotIndex> failed_on(const Cluster& cluster, const Missing& missing) {
  std::vector<SlotIndex> slots;
  const auto add = [&](const std::string& node_id) {
    const SlotIndex slot = cluster.find(node_id);
    if (slot != no_slot) slots.push_back(slot);
  };
  if (missing.previous == nullptr) return slots;
  if (missing.previous->client_status == model::ClientStatus::failed) add(missing.previous->node_id);
  if (missing.previous->reschedule_tracker)
    for (const model::RescheduleEvent& event : missing.previous->reschedule_tracker->events) add(event.prev_node_id);
  return slots;
}

/// A disk that is sticky, or would have to be copied, is where its last allocation was.
SlotIndex disk_slot(const Cluster& cluster, const Missing& missing) {
  if (missing.previous == nullptr || !has_sticky_disk(*missing.group)) return no_slot;
  return cluster.find((missing.takes_over != nullptr ? missing.takes_over : missing.previous)->node_id);
}

/// Places the missing allocations of one version of the job.
class Placer {
 public:
  Placer(Pass& pass, std::map<std::string, HandoverRoom> rooms, AllocList dispensable = {})
      : pass_(pass), rooms_(std::move(rooms)), dispensable_(std::move(dispensable)) {}

  void place(const Missing& missing) {
    if (!missing.only_on.empty()) return place_as_planned(missing);
    pass_.cluster().look_for_volumes(*missing.group, missing.name);
    // One failure tells of all: the rest would walk every node to the same end.
    const auto failed = has_candidates_.find(missing.group->name);
    if (failed != has_candidates_.end() && sticky().home().empty() && !may_fit_by_leaving(missing)) {
      pass_.fail(*missing.group);
      return leave_previous(missing, failed->second);
    }
    const bool stops_previous = !missing.stop_previous.empty();
    if (stops_previous) pass_.stop({missing.previous, missing.stop_previous, missing.stop_status});
    const auto why = missing.takes_over != nullptr ? place_handover(missing) : place_or_displace(missing);
    if (!why) return;
    // An update that lacks room only continues later, when an earlier handover closes.
    if (missing.takes_over == nullptr || missing.migrates || !rooms_[missing.group->name].updates)
      fail(*missing.group, *why);
    if (stops_previous) pass_.unstop(*missing.previous);
    leave_previous(missing, why->nodes_exhausted > 0);
  }

 private:
  /// Why an allocation was not placed, or nullopt if it was.
  using Failure = std::optional<model::AllocMetric>;

  StickyVolumes& sticky() { return pass_.cluster().volumes().sticky(); }

  /// Whether what its old allocation frees may make the difference. `max_parallel` bounds the walks for migrations.
  bool may_fit_by_leaving(const Missing& missing) {
    if (missing.takes_over != nullptr || missing.stops_previous_for(StopReason::migration)) return true;
    const model::Allocation* const old = missing.stops_previous_for(StopReason::update) ? missing.previous : nullptr;
    const SlotIndex slot = old != nullptr && !old->terminal() ? pass_.cluster().find(old->node_id) : no_slot;
    if (slot == no_slot) return false;
    pass_.selector().stop(*old);
    const bool fits = pass_.selector().select_on(*missing.group, slot).has_value();
    pass_.selector().restore(*old);
    return fits;
  }

  /// The job's dispensable allocations give way before other jobs do, on one node at a time.
  Failure place_or_displace(const Missing& missing) {
    if (!dispensable_.empty() && !place_once(missing, false)) return std::nullopt;
    std::map<std::string_view, AllocList> by_node;
    for (const model::Allocation* const next : dispensable_) {
      if (pass_.cluster().is_stopped(*next)) continue;
      AllocList& stopped = by_node[next->node_id];
      stopped.push_back(next);
      for (const model::Allocation* const alloc : stopped) pass_.stop({alloc, not_needed});
      if (!place_once(missing, false)) {
        for (const model::Allocation* const alloc : stopped) {
          ++pass_.out().plan.annotations[alloc->task_group].stop;
          --pass_.out().plan.annotations[alloc->task_group].ignore;
        }
        return std::nullopt;
      }
      for (auto alloc = stopped.rbegin(); alloc != stopped.rend(); ++alloc) pass_.unstop(**alloc);
    }
    return place_once(missing, true);
  }

  Failure place_once(const Missing& missing, bool may_preempt, SlotIndex preferred = no_slot) {
    may_preempt_ = may_preempt;
    return sticky().is_bound() ? place_at_home(missing) : place_anywhere(missing, preferred);
  }

  /// A rebalance's move is optional: if its node cannot take it, nothing is stopped, preempted or queued.
  void place_as_planned(const Missing& missing) {
    const SlotIndex slot = pass_.cluster().find(missing.only_on);
    if (slot == no_slot) return;
    const model::Allocation& old = *missing.previous;
    const bool overlaps = missing.takes_over != nullptr;
    if (!overlaps) pass_.stop({&old, being_migrated});
    if (const auto choice = pass_.selector().select_on(*missing.group, slot)) {
      pass_.place(*choice, missing);
      if (overlaps) open(old, {.from = old.id, .migrates = true});
    } else if (!overlaps) {
      pass_.unstop(old);
    }
  }

  /// Places it beside the old allocation if possible, and otherwise as if that had stopped.
  Failure place_handover(const Missing& missing) {
    const model::Allocation& old = *missing.takes_over;
    model::Handover handover{old.id, missing.migrates, model::overlap_refusal(*missing.group)};
    if (handover.overlaps()) handover.obstacle = model::overlap_refusal(*old.job->find_group(old.task_group));
    const SlotIndex home = pass_.cluster().find(old.node_id);
    const SlotIndex balanced = handover.overlaps() ? slot_that_keeps_balance(pass_, missing) : no_slot;
    if (balanced != no_slot && balanced == home)
      handover.obstacle = "the nodes with room would worsen its spread or affinity";
    if (handover.overlaps()) {
      // Other jobs are not evicted just to let the two overlap.
      Failure why = place_once(missing, home == no_slot, balanced);
      if (!why) return open(old, handover);
      const HandoverRoom& room = rooms_[missing.group->name];
      if (room.overlaps || room.frees_room) return why;
      handover.obstacle = "no node can take another allocation of the group";
    }
    pass_.selector().stop(old);
    const Failure why = place_once(missing, true, balanced);
    pass_.selector().restore(old);
    return why ? why : open(old, handover);
  }

  /// Records the handover in the last placement. An older client can neither fetch early nor start beside the previous
  /// allocation, so it gets an ordinary replacement in those cases.
  Failure open(const model::Allocation& old, const model::Handover& handover) {
    model::Plan& plan = pass_.out().plan;
    model::Allocation& placed = plan.placements.back();
    const model::Node& node = pass_.cluster().node(pass_.cluster().find(placed.node_id));
    if (node.attributes.contains(model::handover_attribute) || (handover.overlaps() && node.id != old.node_id)) {
      placed.handover = handover;
      rooms_[placed.task_group].add(handover);
    } else {
      placed.previous_allocation = old.id;
      pass_.stop({&old, handover.migrates ? being_migrated : being_updated});
    }
    model::DesiredUpdates& counts = plan.annotations[placed.task_group];
    ++(placed.handover && handover.overlaps() ? counts.start_first : counts.stop_first);
    return std::nullopt;
  }

  Failure place_anywhere(const Missing& missing, SlotIndex preferred) {
    const std::vector<SlotIndex> penalised = failed_on(pass_.cluster(), missing);
    const std::string_view home = sticky().home();
    const SlotIndex data = home.empty() ? disk_slot(pass_.cluster(), missing) : pass_.cluster().find(home);
    const Selector::Wishes wishes{penalised, data != no_slot ? data : preferred};
    Selector& selector = pass_.selector();
    sticky().avoid_abandoned_data(true);
    auto choice = selector.select(*missing.group, wishes);
    sticky().avoid_abandoned_data(false);
    if (!choice && sticky().has_abandoned_data()) choice = selector.select(*missing.group, wishes);
    return place_or_preempt(choice, missing, no_slot);
  }

  /// Only the node with the claimed volume can run it. The group's first failure still accounts for every node.
  Failure place_at_home(const Missing& missing) {
    const SlotIndex home = pass_.cluster().find(sticky().home());
    Selector& selector = pass_.selector();
    std::optional<Choice> choice;
    if (!pass_.has_failed(*missing.group))
      choice = selector.select(*missing.group, {.penalised = {}, .preferred = home});
    else if (home != no_slot)
      choice = selector.select_on(*missing.group, home);
    else
      return model::AllocMetric{};
    return place_or_preempt(choice, missing, home);
  }

  Failure place_or_preempt(const std::optional<Choice>& choice, const Missing& missing, SlotIndex only) {
    if (choice) {
      pass_.place(*choice, missing);
      return std::nullopt;
    }
    Failure why = pass_.selector().metrics();
    if (may_preempt_ && pass_.place_on_full_node(pass_.selector(), missing, only)) why.reset();
    return why;
  }

  void fail(const model::TaskGroup& group, const model::AllocMetric& why) {
    pass_.fail(group, why);
    std::vector<std::string>& waits = pass_.out().eval.failed_tg_allocs.at(group.name).volume_waits;
    for (std::string& wait : sticky().waits())
      if (waits.size() < max_volume_waits) waits.push_back(std::move(wait));
    // An instance that lacks its own volume says nothing about the others.
    if (sticky().is_bound() || (has_per_alloc_volumes(group) && ++failed_walks_[group.name] < max_failed_walks)) return;
    has_candidates_.emplace(group.name, why.nodes_exhausted > 0);
  }

  /// The allocation that is replaced does not count, also for distinct_property.
  bool is_blocked_by_own_job(const model::TaskGroup& group, const model::Allocation& old) {
    pass_.selector().stop(old);
    const bool is_blocked = is_own_obstacle(pass_, group);
    pass_.selector().restore(old);
    return is_blocked;
  }

  /// It goes on until something takes its place, unless it is to leave a drained node and waiting for room cannot help.
  void leave_previous(const Missing& missing, bool has_candidates) {
    // A group that starts its replacements first is never left without an instance. And if an earlier replacement is
    // still there, the old allocation waits for that one.
    const bool has_replacement =
        missing.migrates && missing.previous != missing.takes_over && !missing.previous->terminal();
    if (missing.migrates && !has_replacement && missing.group->count > 1 &&
        is_blocked_by_own_job(*missing.group, *missing.takes_over))
      return pass_.stop({missing.takes_over, being_migrated});
    const bool is_lost = missing.stop_status == model::ClientStatus::lost;
    const bool migrates =
        missing.stops_previous_for(StopReason::migration) || (is_lost && missing.previous->is_migrating());
    if (migrates && (!has_candidates || is_blocked_by_own_job(*missing.group, *missing.previous)))
      return pass_.stop({missing.previous, missing.stop_previous, missing.stop_status});
    if (is_lost || (migrates && pass_.is_disconnected(*missing.previous))) pass_.lose_sight_of(*missing.previous);
  }

  Pass& pass_;
  std::map<std::string, HandoverRoom> rooms_;  // by group
  AllocList dispensable_;
  bool may_preempt_ = true;  // for the current attempt
  /// By group that found no node: whether some node could run it if it had room.
  std::map<std::string_view, bool> has_candidates_;
  std::map<std::string_view, int> failed_walks_;  // by group
};

// Each version has its own datacenters and constraints, and may fit where another does not.
void place_older_versions(Pass& pass, const std::vector<Missing>& all) {
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::vector<Missing>> by_version;
  for (const Missing& missing : all)
    if (missing.older != nullptr) by_version[{missing.older->create_index, missing.older->version}].push_back(missing);
  for (auto& [version, of_version] : by_version) {
    const auto job = of_version.front().older;  // allocations of one version may hold different copies of it
    pass.switch_to(*job);
    Placer placer(pass, {});
    for (Missing& missing : of_version) {
      missing.group = job->find_group(missing.group->name);
      missing.older = job;
      placer.place(missing);
    }
  }
}

Reconciled wanted_of(Pass& pass, const state::State& snapshot, const model::Evaluation& eval, const model::Job& job,
                     WallTime now, bool deployments) {
  UpdateRule rule(snapshot, job, pass.cluster(), pass.selector());
  return reconcile(snapshot, job, eval, now, deployments, rule);
}

}  // namespace

void plan_generic(Pass& pass, const state::State& snapshot, const model::Evaluation& eval, const model::Job& job,
                  Rng& rng, WallTime now, bool deployments) {
  Reconciled wanted = wanted_of(pass, snapshot, eval, job, now, deployments);
  model::Plan& plan = pass.out().plan;
  plan.annotations = std::move(wanted.updates);
  plan.placements.reserve(wanted.in_place.size() + wanted.destructive.size() + wanted.missing.size());
  pass.begin(std::move(wanted.rollout));
  for (const Stop& stop : wanted.stops) pass.stop(stop);
  place_spread_moves(pass, job, wanted);
  for (const InPlace& in_place : wanted.in_place) {
    // keep() counts it again only on a node that takes allocations. On any other it still counts for distinct_property.
    if (pass.cluster().find(in_place.alloc->node_id) != no_slot) pass.selector().stop(*in_place.alloc);
    pass.keep(in_place);
  }
  if (!wanted.destructive.empty() || !wanted.missing.empty())
    for (const model::Allocation* alloc : wanted.leaving) pass.selector().mark_leaving(*alloc);
  Placer placer(pass, std::move(wanted.handovers), std::move(wanted.dispensable));
  // Updates first: what they replace makes room.
  for (const Missing& missing : wanted.destructive) placer.place(missing);
  for (const Missing& missing : wanted.missing)
    if (missing.older == nullptr) placer.place(missing);
  place_older_versions(pass, wanted.missing);

  // Only now is it known what stops. Any other change to such an allocation would undo its stop.
  FollowUps follow_ups(snapshot, eval, pass.out());
  for (const model::Allocation* alloc : wanted.returned)
    if (!follow_ups.is_stopped(*alloc)) pass.welcome_back(*alloc);
  follow_ups.arrange(std::move(wanted.later), job, rng);
  // An empty instance may get an earlier version than the replacement did (RepairVersions), and that version may fit.
  if (wanted.is_held) follow_ups.revisit_vacated(wanted.missing, job, rng);
  follow_ups.cancel_unneeded();
}

}  // namespace core::scheduler
