// What `cluster init`, `restore` and `recover` share. Their decisions are in core/server/founding.
#pragma once

#include "agent/cli/cluster/machine.hpp"
#include "core/server/founding/founding.hpp"

namespace agent::cli::cluster {

/// Creates the machine's key if it has none.
std::expected<core::server::Founder, std::string> founder_of(Call& call, Machine& machine);
/// Renames the server's folder, if there is one, to `server.before-COMMAND-TIME`.
Done move_state_aside(Call& call, const Machine& machine, const char* command);
/// Writes the credentials, the CLI's connection and the server's folder. A previous state is moved aside.
Done store_founded(Call& call, Machine& machine, core::server::Founded founded, const char* command);
/// Starts the agent, and prints join tokens.
Done start_and_invite(Call& call, Machine& machine);

}  // namespace agent::cli::cluster
