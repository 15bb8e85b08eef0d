// A task's token at Vault (core/vault/session.hpp): got before it starts, in its environment and in a file, and
// replaced while it runs. It hears of a replacement as its `change_mode` says.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_vault_token(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_vault_token_step(const StoredStep& stored);

}  // namespace core::client
