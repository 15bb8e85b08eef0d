// What a service or batch job wants against what it has: which allocations stay, stop, change or are missing. No node
// is chosen here.
//
// A group of count N has N instances: 0 to N-1. Higher ones may stand in for a while (scale_in.hpp). Each group passes
// through these parts, in this order:
//
//   claims.hpp     what each allocation is now: running, lost, failed, done, ...
//   handovers.hpp  pairs replacements with old allocations that still run, and stops one of them when that is due
//   canaries.hpp   takes the canaries that are not promoted; they come on top of the count
//   instances.hpp  which allocation holds each instance; all others are surplus
//   updates.hpp    which holders are outdated (update_rule.hpp), and how many of them are replaced now
//   repair.hpp     replaces holders that failed, are lost or must move, and fills empty instances
//
// Invariant: an allocation is stopped, updated in place or replaced at most once. Only a stop and a wait (`later`) can
// name the same allocation; the stop then counts, if it gets into the plan.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "core/model/allocation.hpp"
#include "core/model/plan.hpp"
#include "core/model/stop_reason.hpp"
#include "core/scheduler/rollout.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

using model::StopReason;

// What operators read as DesiredDescription.
inline constexpr std::string_view not_needed = description_of(StopReason::surplus);
inline constexpr std::string_view being_migrated = description_of(StopReason::migration);
inline constexpr std::string_view being_updated = description_of(StopReason::update);
inline constexpr std::string_view lost_with_node = description_of(StopReason::node_lost);
inline constexpr std::string_view was_rescheduled = description_of(StopReason::rescheduled);
inline constexpr std::string_view came_back = description_of(StopReason::reconnect);
inline constexpr std::string_view node_tainted = description_of(StopReason::drained);
inline constexpr std::string_view handover_cancelled = description_of(StopReason::handover_cancelled);

class UpdateRule;

/// An allocation that is missing.
struct Missing {
  const model::TaskGroup* group = nullptr;
  std::string name;
  const model::Allocation* previous = nullptr;  // what it takes the place of
  bool rescheduled = false;                     // it counts as an attempt of the reschedule policy
  std::string_view stop_previous;               // stop that one with these words, if this one can be placed
  model::ClientStatus stop_status = model::ClientStatus::pending;  // and say so of it
  bool canary = false;
  /// The version to place, if it is not the job's current one. `group` is that version's.
  std::shared_ptr<const model::Job> older{};
  const model::Allocation* takes_over = nullptr;  // in a handover, the allocation that runs until this one is ready
  bool migrates = false;                          // see model::Handover
  std::string_view only_on{};                     // the node that a rebalance has planned

  bool stops_previous_for(StopReason reason) const { return model::stop_reason(stop_previous) == reason; }
};

/// The extra room that the handovers of one group hold. Another handover can wait for it.
struct HandoverRoom {
  bool updates = false;     // an update's handover is open, so an evaluation follows when it closes
  bool overlaps = false;    // an update's handover with overlap is open
  bool frees_room = false;  // an allocation of a closed handover with overlap is still stopping

  void add(const model::Handover& handover) {
    updates = updates || !handover.migrates;
    overlaps = overlaps || (!handover.migrates && handover.overlaps());
  }
};

struct Stop {
  const model::Allocation* alloc = nullptr;
  std::string_view description;
  model::ClientStatus client_status = model::ClientStatus::pending;  // pending: leave as it is
};

/// An allocation of an older version of the job that need not be replaced.
struct InPlace {
  const model::Allocation* alloc = nullptr;
  const model::TaskGroup* group = nullptr;
};

/// An allocation that needs another evaluation at a certain time.
struct Later {
  enum class Reason {
    failed,   // it is rescheduled then
    stopped,  // the same, for a batch allocation that an operator stopped
    silent,   // its node is silent: it is `unknown` meanwhile, and is replaced or given up then
  };
  const model::Allocation* alloc = nullptr;
  WallTime at;
  Reason reason = Reason::failed;
};

/// An instance below a lowered count that should take the place of one above it (spread_moves.hpp).
struct SpreadMove {
  const model::Allocation* lower = nullptr;
  const model::Allocation* higher = nullptr;
  bool stands_in = false;  // both serve, so `higher` stays until the move ends; otherwise it is stopped
};

struct Reconciled {
  std::vector<Stop> stops;
  std::vector<Missing> destructive;  // replacements of allocations of older versions
  std::vector<Missing> missing;
  std::vector<InPlace> in_place;
  std::vector<Later> later;
  std::vector<const model::Allocation*> returned;        // that were away, and stay unless they are stopped
  std::map<std::string, model::DesiredUpdates> updates;  // by group
  Rollout::Result rollout;
  bool is_held = false;                             // some group's deployment is paused, has failed or awaits promotion
  std::vector<const model::Allocation*> leaving{};  // live allocations that an update or a migration will replace
  std::map<std::string, HandoverRoom> handovers{};  // by group
  std::vector<const model::Allocation*> dispensable{};  // above the count; stopped if a placement needs their room
  std::map<std::string, std::vector<SpreadMove>> spread_moves{};  // by group
};

/// `job` is not stopped. The result points into `snapshot` and `job`. `deployments`: as Config says.
Reconciled reconcile(const state::State& snapshot, const model::Job& job, const model::Evaluation& eval, WallTime now,
                     bool deployments, UpdateRule& rule);

/// For a job that is stopped or purged, of any type: all allocations stop, and its deployment is cancelled.
Reconciled stop_job(const state::State& snapshot, const model::Evaluation& eval);

/// Rescheduling this close is done at once.
inline constexpr Duration reschedule_window = std::chrono::seconds(1);

}  // namespace core::scheduler
