// Finds the jobs that hold up a line although they fit no node, and those that could start in their place.
//
// A job is passed over only for one that fits a ready node, and never because its own nodes are away. So an outage or
// an empty pool changes no order, and the first job keeps the blocked evaluation that an autoscaler looks for.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// What a line remembers between its decisions.
class PassOver {
 public:
  using Jobs = std::vector<state::Ref<model::Job>>;
  struct Line {
    Jobs stalled;  // the jobs in front that cannot be placed; they share their parent or pool
    model::GateStage stage = model::GateStage::limit;  // at which the others wait: `limit` or `queue`
    std::uint64_t last_arrival = 0;                    // changes when a job joins them
  };
  /// The two lists have the same length.
  struct Found {
    Jobs unfit;
    Jobs fitting;  // the oldest waiting jobs that fit
  };

  /// Returns the result of a search once. If there is none and the line or the nodes have changed since the last
  /// search, it gives `decision` the computation of another. The decision must have no commands, and must wait.
  Found find(const state::State& state, Line line, Decision& decision);

 private:
  class Search;
  using Versions = std::set<std::uint64_t>;  // the `job_modify_index` of jobs

  std::shared_ptr<Search> search_;  // from its start until the next decision
  // The rest describes the last search.
  std::uint64_t nodes_index_ = 0;
  std::uint64_t last_arrival_ = 0;
  Versions stalled_;
  bool has_unfit_ = false;
  Versions cannot_start_;  // waiting jobs, which the next search skips if the nodes are the same
};

/// Returns the job's blocked evaluation, unless the job is held or about to be evaluated. May return null.
state::Ref<model::Evaluation> blocked_evaluation(const state::State& state, const model::Job& job);

}  // namespace core::server
