// The configuration as it is on this host: read, checked, with its name and addresses filled in.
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
  config::AgentConfig as_written;  // before templates and names were replaced
  config::Addresses addresses;
  config::Problems problems;  // with an error among them the rest is not fit for use
};
HostConfig read_host_config(const config::AgentFlags& flags);

/// Reads the files again for an agent that runs, and logs which changes need a restart. Looks no name up, so it does
/// not wait for the network.
std::expected<io_real::loop::Reread, std::string> reread_config(const config::AgentFlags& flags,
                                                                const HostConfig& running, io_real::loop::Loop& loop);

}  // namespace agent::daemon
