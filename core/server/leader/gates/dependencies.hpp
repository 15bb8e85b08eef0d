// Judges the entries of a job's `dependency` block. Each refers to the newest submitted version of the other job.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/state/state.hpp"

namespace core::server {

struct DependencyState {
  enum class Verdict { met, open, impossible };
  Verdict verdict = Verdict::open;
  std::string description;  // follows the other job's name: "has not finished"
};
DependencyState dependency_state(const state::State& state, const std::string& namespace_,
                                 const model::JobDependency& dependency);
bool are_dependencies_met(const state::State& state, const model::Job& job);

/// Returns why a job of this kind never reaches the status, or an empty string.
std::string refusal_of_target(const model::Job& target, const model::JobDependency& dependency);

/// Returns when the wait for the dependencies fails, if it has a timeout.
std::optional<WallTime> dependency_deadline(const model::JobGate& gate, const model::Job& job);

/// Returns the keys of the jobs that a live job or a waiting update depends on. Their results must not be collected.
std::set<std::string> awaited_jobs(const state::State& state);

}  // namespace core::server
