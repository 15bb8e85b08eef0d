// The step that fetches a task's `secret` blocks: those of Nomad and Vault together, then those of programs in order.
//
// They are fetched once in each life of the agent, and are not watched. The step stores nothing. A task that already
// runs is never failed by it: the step tries again, and the steps after it wait.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_secrets(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_secrets_step(const StoredStep& stored);

}  // namespace core::client
