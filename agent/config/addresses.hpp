// Where an agent listens, and what it tells others (agent-config.md §4).
#pragma once

#include <expected>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "core/base/address.hpp"
#include "core/template/sockaddr/interfaces.hpp"

namespace agent::config {

using core::templates::InterfaceAddress;
using core::templates::Interfaces;

struct Addresses {
  std::vector<core::Address> bind_http;  // one at least
  core::Address bind_rpc;
  core::Address bind_serf;
  core::Address advertise_http;
  core::Address advertise_rpc;
  core::Address advertise_serf;
};

/// Pure: the host's addresses are an argument. An unspecified bind address advertises the first private one of them.
/// Templates and names have been replaced before (host_values.hpp).
std::expected<Addresses, std::string> resolve_addresses(const AgentConfig& config,
                                                        std::span<const InterfaceAddress> host);

/// 10/8, 172.16/12, 192.168/16, 100.64/10, fc00::/7.
bool is_private(const core::Address& address);

/// The port of ":4646". As an address to advertise, that stands for the default address with this port.
std::optional<std::uint16_t> port_alone(const std::string& text);

}  // namespace agent::config
