// Loads and validates the configuration, and fills in this host's name and addresses.
#pragma once

#include <expected>
#include <string>

#include "agent/config/addresses.hpp"
#include "agent/config/agent_flags.hpp"
#include "agent/config/validate.hpp"
#include "io-real/loop/loop.hpp"

namespace agent::daemon {

std::string host_name();

struct HostConfig {
  config::AgentSetup setup;
  config::AgentConfig as_written;  // the configuration before address templates and host names were resolved
  config::Addresses addresses;
  config::Problems problems;  // if this contains an error, the other fields are invalid
};
HostConfig read_host_config(const config::AgentFlags& flags);
/// In a managed cluster, stores and prints what was decided for this start. Returns why the agent must not run, or "".
std::string record_start(const config::AgentConfig& config);

/// See world::NetworkChanged::new_address. From any thread.
std::string new_address_of(const HostConfig& running);

/// Rereads a running agent's configuration files and logs the changes that need a restart. Does no DNS lookups, so it
/// never blocks on the network.
std::expected<io_real::loop::Reread, std::string> reread_config(const config::AgentFlags& flags,
                                                                const HostConfig& running, io_real::loop::Loop& loop);

}  // namespace agent::daemon
