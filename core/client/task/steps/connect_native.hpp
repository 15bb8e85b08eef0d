// A task that speaks Connect itself is told where Consul is, and gets its service's token and the agent's certificates.
// What its job sets in `env` counts more.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_connect_native(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_connect_native_step(const StoredStep& stored);

}  // namespace core::client
