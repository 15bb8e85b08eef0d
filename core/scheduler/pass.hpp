// What the passes of all job types share: the growing plan, and the bookkeeping of what could not be placed.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/scheduler/cluster.hpp"
#include "core/scheduler/preemption.hpp"
#include "core/scheduler/reconcile.hpp"
#include "core/scheduler/scheduler.hpp"
#include "core/scheduler/selector.hpp"

namespace core::scheduler {

/// One pass over a snapshot. Lives as long as one call of plan().
class Pass {
 public:
  Pass(const state::State& snapshot, const NodeView& nodes, const model::Evaluation& eval, const model::Job& job,
       Rng& rng, WallTime now, const Config& config);

  const state::State& snapshot() const { return snapshot_; }
  Cluster& cluster() { return *cluster_; }
  Selector& selector() { return *selector_; }
  /// From now on, cluster() and selector() are those of this version of the job, with its datacenters, pool and
  /// constraints, and with the plan so far. `older` must outlive the pass.
  void switch_to(const model::Job& older);
  Scheduled& out() { return out_; }

  void stop(const Stop& stop);
  /// Takes the last stop back.
  void unstop(const model::Allocation& alloc);
  /// Adds a new allocation of `group` to the plan. The metrics are the selector's last ones.
  void place(Selector& selector, const Choice& choice, const Missing& missing);
  void place(const Choice& choice, const Missing& missing) { place(*selector_, choice, missing); }
  /// The same on a full node, where allocations of less important jobs make room: on this one, or on any. False where
  /// that does not help, or operators do not want it.
  bool place_on_full_node(Selector& selector, const Missing& missing, SlotIndex only = no_slot);
  /// What becomes of deployments. New and updated allocations of its groups are part of the one that goes on.
  void begin(Rollout::Result rollout);
  /// Adds an old one, now of this version of the job, with all that it holds.
  void keep(const InPlace& in_place);
  /// Its node is down and nothing takes its place: it is unknown, and goes on if the node comes back.
  void lose_sight_of(const model::Allocation& alloc);
  bool is_disconnected(const model::Allocation& alloc) const;
  /// It was away, and stays now that it is back.
  void welcome_back(const model::Allocation& alloc);
  /// Counts what was not placed. The first reason is kept; later ones need not be told.
  void fail(const model::TaskGroup& group, const std::optional<model::AllocMetric>& why = {});
  bool has_failed(const model::TaskGroup& group) const { return out_.eval.failed_tg_allocs.contains(group.name); }
  /// Closes the pass: statuses, and a blocked evaluation if something waits for capacity.
  Scheduled finish();

 private:
  /// Of the deployment that goes on, if it has the group; otherwise empty.
  std::string deployment_id_of(const model::TaskGroup& group) const;
  std::vector<std::string> data_warnings(const model::Allocation& alloc, const model::Node& node,
                                         const Missing& missing);

  const state::State& snapshot_;
  const NodeView& nodes_;
  const model::Evaluation& eval_;
  const model::Job& job_;
  Rng& rng_;
  WallTime now_;
  std::optional<Cluster> cluster_;  // never empty, like the selector
  std::optional<Selector> selector_;
  const Algorithm algorithm_;
  const std::size_t node_limit_;
  const bool memory_oversubscription_;
  const bool preempts_;
  bool switched_ = false;  // to an older version
  state::Ref<model::Deployment> deployment_;
  Scheduled out_;
  std::optional<Preemption> preemption_;                     // made when first needed, like the next
  std::optional<std::set<std::string_view>> started_names_;  // of the job's allocations that have run a task
};

/// An empty result for the evaluation, complete.
Scheduled nothing_yet(const state::State& snapshot, const model::Evaluation& eval);

/// The passes by job type; `job` is not stopped.
void plan_generic(Pass& pass, const state::State& snapshot, const model::Evaluation& eval, const model::Job& job,
                  Rng& rng, WallTime now, bool deployments);
void plan_system(Pass& pass, const state::State& snapshot, const model::Evaluation& eval, const model::Job& job,
                 WallTime now, bool deployments);

}  // namespace core::scheduler
