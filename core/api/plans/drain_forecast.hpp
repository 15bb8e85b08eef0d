// Plays a drain to its end on a copy of the state, with the drainer's pacing and the real scheduler. Nodes that are
// draining already take part, because their allocations compete for the same free capacity.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/api/plans/forecast.hpp"

namespace core::api {

class DrainForecast {
 public:
  /// `drains` has the strategy of each node, by ID. All of them must exist.
  DrainForecast(const Call& call, const std::map<std::string, model::DrainStrategy>& drains);

  /// The state in which nothing more moves before the deadline.
  const state::State& before_deadline() const { return before_deadline_; }
  /// The state after the deadline. System jobs, and batch work that is not replaced, are left as they were.
  const Forecast& at_end() const { return forecast_; }
  /// Why the allocation's group had an allocation that found no node, or null.
  const model::AllocMetric* failure_of(const model::Allocation& alloc) const;

 private:
  /// Negated priority, namespace and ID: the order in which evaluations are taken.
  using JobKey = std::tuple<std::int32_t, std::string, std::string>;
  using AllocsByJob = std::map<JobKey, std::vector<state::Ref<model::Allocation>>>;

  std::optional<JobKey> key_of(const model::Allocation& alloc) const;
  void force_overdue_nodes();
  void migrate_services();
  /// Returns false if the job's `migrate` blocks allow no further move.
  bool migrate_some(const JobKey& key, bool all);
  void schedule(const JobKey& key);

  const Call& call_;
  Forecast forecast_;
  state::State before_deadline_;
  std::set<std::string> draining_;  // node IDs
  std::map<JobKey, Forecast::Failures> failures_;
};

}  // namespace core::api
