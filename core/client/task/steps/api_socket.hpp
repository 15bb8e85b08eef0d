// Serves the Task API on a Unix socket in the task's `secrets` directory while the task runs.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_api_socket_step(const StoredStep& stored);

}  // namespace core::client
