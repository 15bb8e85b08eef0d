// Maps the host's interfaces to the network names that jobs can request with `host_network`.
#pragma once

#include <optional>
#include <string_view>

#include "core/base/networks.hpp"
#include "core/client/client.hpp"

namespace core::client {

inline constexpr std::string_view default_host_network = "default";
/// Every node of a managed cluster has it.
inline constexpr std::string_view public_host_network = "public";

/// Returns the addresses at which other machines may reach the host.
std::vector<base::HostAddress> outer_addresses_of(const world::HostFingerprinted& host, const Config& config);
/// The only address of the default host network, if the configuration says so. The host may not have it yet.
std::optional<Address> only_address(const Config& config);

/// Whether the ports of `bridge` groups are mapped on their own addresses only.
inline bool maps_ports_by_address(const Config& config) {
  return !config.bind_wildcard_default_host_network || !config.host_networks.empty();
}

/// Replaces the node's main address and its host networks, which are listed first in its resources.
void set_networks(model::Node& node, const Config& config, const world::HostFingerprinted& host);

/// True if `ip` is in one of `cidrs` ("10.0.0.0/8,fd00::/8"). An invalid CIDR matches nothing.
bool is_in_cidrs(std::string_view cidrs, const Address& ip);

}  // namespace core::client
