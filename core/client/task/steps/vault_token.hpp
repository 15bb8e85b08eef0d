// Obtains a task's Vault token (core/vault/session.hpp) before the start and provides it in the environment and in a
// file. Applies `change_mode` when the token is replaced.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_vault_token(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_vault_token_step(const StoredStep& stored);

}  // namespace core::client
