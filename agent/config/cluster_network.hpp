// The setting `listen_on`, which keeps a machine of a managed cluster on the network of its advertised address.
#pragma once

#include <string>

#include "agent/config/config.hpp"
#include "core/client/client.hpp"

namespace agent::config {

/// Returns why `listen_on` is invalid, or "".
std::string check_listen_on(const AgentConfig& config);
/// Call it once `advertise` is final.
core::client::ClusterNetwork cluster_network(const AgentConfig& config);
/// If the setting says so, binds to the advertised address, and HTTP also to 127.0.0.1. `addresses` takes precedence.
void listen_on_advertised(AgentConfig& config);

}  // namespace agent::config
