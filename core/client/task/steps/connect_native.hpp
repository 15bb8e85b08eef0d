// Gives a Connect native task the Consul address, its service's token and the agent's certificates. Values in the job's
// `env` block take precedence.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_connect_native(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_connect_native_step(const StoredStep& stored);

}  // namespace core::client
