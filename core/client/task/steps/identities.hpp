// The identities of a task: tokens that the servers have signed, in its environment and in files. They are renewed
// while it runs, and it hears of that as their `change_mode` says.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_identities(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_identities_step(const StoredStep& stored);

}  // namespace core::client
