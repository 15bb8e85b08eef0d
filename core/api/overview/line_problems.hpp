// The problems of jobs that wait at their gates or in front of a line. A line that moves has none.
#pragma once

#include <cstdint>
#include <optional>

#include "core/api/overview/cluster_facts.hpp"
#include "core/api/overview/problem.hpp"
#include "core/model/job_gate.hpp"

namespace core::api {

/// Returns a problem if the wait has failed, or if nothing will end it.
std::optional<Problem> gate_problem(const Call& call, ClusterFacts& cluster, const model::Job& job,
                                    const model::JobGate& gate);

/// Takes an `unplaced` problem. If the job is in front of a queue or has a slot, and only batch work is in its way,
/// this returns nullopt, or a warning after a long wait.
std::optional<Problem> unless_line_moves(const Call& call, ClusterFacts& cluster, const model::Job& job,
                                         Problem unplaced);

/// Finds out whether the children of one periodic or parameterized job still get their turns.
class ChildLine {
 public:
  ChildLine(const Call& call, const model::Job& parent) : call_(call), parent_(parent) {}

  /// Takes each child that is not dead.
  void add(const model::Job& child);
  std::optional<Problem> problem() const;

 private:
  std::optional<Problem> skipped_launches() const;
  std::optional<Problem> standstill() const;

  const Call& call_;
  const model::Job& parent_;
  const model::Job* newest_ = nullptr;
  const model::Job* front_ = nullptr;  // the oldest with a slot
  std::int64_t waiting_ = 0;           // for a slot
  WallTime first_wait_{};
  WallTime last_start_{};
  bool will_move_ = false;  // a time limit will free a slot
};

}  // namespace core::api
