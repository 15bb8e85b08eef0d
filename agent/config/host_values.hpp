// Resolves the settings whose value depends on the host: address templates, and host names in settings that need an IP
// address.
#pragma once

#include <functional>
#include <string>

#include "agent/config/validate.hpp"
#include "core/template/sockaddr/interfaces.hpp"
#include "io-real/net/lookup.hpp"

namespace agent::config {

using core::templates::InterfaceAddress;
using core::templates::Interfaces;

using LookUp = std::function<io_real::net::Addresses(const std::string& name)>;

/// Resolves the templates and host names on this host.
Problems fill_in_host_values(AgentConfig& config, const Interfaces& host, const LookUp& look_up);

/// Validates the address templates and host names. Returns only the errors that would occur on any host.
std::vector<std::string> check_host_values(AgentConfig config);

}  // namespace agent::config
