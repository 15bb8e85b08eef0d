// Renders a task's templates before the task starts, and again whenever their inputs change.
//
// Each template has its own wait times, missing inputs and pending action (template_state.hpp), so templates do not
// block each other. The task starts when all are written. One restart covers all pending changes, and identical signals
// are sent only once. A restart for a template with `max_parallel` waits for a turn from the leader
// (core/server/leader/rolling_restarts.hpp); signals and scripts continue meanwhile.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_templates_step(const StoredStep& stored);

}  // namespace core::client
