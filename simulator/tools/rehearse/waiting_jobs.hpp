// Copies the jobs and updates that wait at their gates, and the finished jobs that they depend on. The simulated
// servers then play dependencies, limits and queues.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/state/state.hpp"
#include "simulator/tools/rehearse/capture.hpp"
#include "simulator/tools/rehearse/outcome.hpp"

namespace simulator::rehearse {

/// Adds the gate to the capture, and a note with the reason that `describe` returns.
void take_gate(Capture& capture, model::JobGate gate, core::base::FunctionRef<std::string()> describe);

/// Moves the finished jobs that a job of the capture or of `submitted` depends on to `Capture::jobs`. Returns whether
/// there were any.
bool take_awaited_jobs(Capture& capture, std::span<const JobRef> submitted = {});

/// Corrects the rollout of a submitted job that has not passed its dependencies in `now`.
void describe_wait(Rollout& rollout, const model::Job& job, const core::state::State& now);

/// Returns a doubt if jobs that were submitted, or waited already in `before`, wait for their dependencies in `now`.
std::vector<std::string> doubts_of_waits(const core::state::State& before, const core::state::State& now);

}  // namespace simulator::rehearse
