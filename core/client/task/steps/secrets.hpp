// Fetches a task's `secret` blocks: Nomad and Vault secrets concurrently, then those of external providers in order.
//
// This step fetches a task's secrets once and does not watch them for changes. It caches them in a SealedFile for agent
// restarts. An error never fails a task that is already running: the step retries, and later steps wait.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_secrets(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_secrets_step(const StoredStep& stored);

}  // namespace core::client
