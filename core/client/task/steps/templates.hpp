// The templates of a task: rendered before it starts, and again when what they read changes while it runs.
//
// Each template has its own waits, missing inputs and pending action (template_state.hpp), so none holds up another.
// The step joins them where the task is concerned: it starts when all are written, a restart serves all pending
// changes, and one signal serves all that want the same one.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_templates_step(const StoredStep& stored);

}  // namespace core::client
