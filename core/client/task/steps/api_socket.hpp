// The agent's API for the task, at a Unix socket in its folder `secrets`, for as long as it runs.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_api_socket_step(const StoredStep& stored);

}  // namespace core::client
