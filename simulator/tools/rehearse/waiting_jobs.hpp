// Copies the jobs that wait at their gates. Limits and queues are played. Dependencies are not, because the copy has
// no finished jobs and cannot know how a run ends.
#pragma once

#include <string>

#include "core/base/function_ref.hpp"
#include "simulator/tools/rehearse/capture.hpp"

namespace simulator::rehearse {

/// Adds the gate to the capture, and a note with the reason that `describe` returns.
void take_gate(Capture& capture, model::JobGate gate, core::base::FunctionRef<std::string()> describe);

}  // namespace simulator::rehearse
