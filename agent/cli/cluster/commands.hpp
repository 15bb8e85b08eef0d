// The `nomad cluster` commands.
#pragma once

#include "agent/cli/call.hpp"

namespace agent::cli::cluster {

// founding.cpp
int init(Call& call);

// recovery.cpp
int recover(Call& call);
int rejoin(Call& call);
int restore(Call& call);

// membership.cpp
int join_cluster(Call& call);
int leave(Call& call);
int reset(Call& call);

// moving.cpp
int move_machine(Call& call);

// commands.cpp
std::span<const Command> cluster_family();
inline constexpr core::Duration default_token_ttl = std::chrono::hours(12);
std::expected<Json, ApiError> new_join_token(Api& api, bool is_server, std::int64_t uses,
                                             core::Duration ttl = default_token_ttl);

}  // namespace agent::cli::cluster
