// Provides a task's workload identities, which are server-signed tokens, in environment variables and files. Renews
// them while the task runs and applies their `change_mode`.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_identities(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_identities_step(const StoredStep& stored);

}  // namespace core::client
