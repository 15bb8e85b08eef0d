// The `consul` block and the environment's CONSUL_* variables, as settings of core.
#pragma once

#include <expected>
#include <map>
#include <string>

#include "agent/config/addresses.hpp"
#include "agent/config/config.hpp"
#include "core/agent/agent.hpp"

namespace agent::config {

/// What the environment says of Consul, by the variables that its own programs read.
using Environment = std::map<std::string, std::string>;
Environment consul_environment();
/// Copies addresses that are templates from the environment into `config`, where fill_in_host_values() finds them.
void take_consul_address_templates(const Environment& environment, ConsulConfig& config);

/// Lets the agent speak to the Consul beside it. What the configuration says counts more than the environment. The
/// error, if it cannot be read.
std::string add_consul(const AgentConfig& config, const Addresses& addresses, const Environment& environment,
                       core::agent::Config& to);

}  // namespace agent::config
