// What the leader leaves for later on purpose. Each reason is counted as an excuse of REST.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/plan.hpp"
#include "core/state/state.hpp"

namespace simulator::checkers {

/// Remembers which jobs have lost rows, until their next evaluation has run.
class Deletions {
 public:
  void committed(const core::state::Command& command, const core::state::State& before);
  /// Whether the job's plan may wait for the next evaluation.
  bool excuse(const core::state::State& state, const core::model::Job& job, const core::model::Plan& plan) const;
  /// Whether the command only repeats evaluations whose rows are gone. A new leader would propose it, and the old one
  /// remembers that it has.
  bool excuse(const core::state::Command& command) const;

 private:
  struct Lost {
    std::uint64_t index = 0;  // of the state before the last deletion
    bool evaluation = false;
    bool due_evaluation = false;   // it had yet to run
    bool last_allocation = false;  // it had no successor
  };
  Lost lost_by(std::string_view namespace_, std::string_view job_id) const;

  std::map<std::string, Lost> lost_;  // by job key
};

/// Returns null if the command does more than create evaluations.
const std::vector<core::model::Evaluation>* only_evaluations_of(const core::state::Command& command);

/// Whether the rows alone show why the job's plan may wait.
bool may_wait(const core::state::State& state, const core::model::Job& job, const core::model::Plan& plan,
              core::WallTime now);

}  // namespace simulator::checkers
