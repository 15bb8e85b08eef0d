// Below level 3, a command cannot ask that its idempotency token is checked when it is applied. The leader then checks
// it against all that it has proposed. A new cluster is there too, while a dead peer's level is unknown.
#pragma once

#include "core/raft/raft.hpp"
#include "core/state/command.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// Whether the command dispatches a job with a token that the state has, or an entry of `log` that is not applied yet.
bool repeats_dispatch(const state::RegisterJob& command, const state::State& applied, const raft::Log& log);

}  // namespace core::server
