// The part of REST that fails a wait which no allowed event can end. Allowed are the events that need no operator and
// no machine that is off: a task starts or recovers, a reschedule delay passes, and other jobs end.
//
// The waits are those that `nomad job status` shows. If one names an instance without a live allocation, the events are
// played on a copy of the state, and the scheduler must then place an allocation, or stop the awaited one.
#pragma once

#include <optional>
#include <string>

#include "core/state/state.hpp"

namespace simulator::checkers {

/// Describes such a wait of the job, or returns nullopt. The job's plan in `state` must be empty.
std::optional<std::string> endless_wait(const core::state::State& state, const core::model::Job& job,
                                        core::WallTime wall);

}  // namespace simulator::checkers
