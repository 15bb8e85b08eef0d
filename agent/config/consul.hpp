// Converts the `consul` block and the CONSUL_* environment variables to core settings.
#pragma once

#include <expected>
#include <map>
#include <string>

#include "agent/config/addresses.hpp"
#include "agent/config/config.hpp"
#include "core/agent/agent.hpp"

namespace agent::config {

/// The standard CONSUL_* environment variables, by name.
using Environment = std::map<std::string, std::string>;
Environment consul_environment();
/// If a Consul address in the environment is an address template, copies it into `config`, so that
/// fill_in_host_values() renders it.
void take_consul_address_templates(const Environment& environment, ConsulConfig& config);

/// Configures the connection to the local Consul agent. The configuration overrides the environment. Returns an error
/// message, or "".
std::string add_consul(const AgentConfig& config, const Addresses& addresses, const Environment& environment,
                       core::agent::Config& to);

}  // namespace agent::config
