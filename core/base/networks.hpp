// Tells the networks of a host apart: private, public, or inside the host.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/address.hpp"

namespace core::base {

struct HostAddress {
  std::string device;
  Address address;  // the port is 0
};

/// 10/8, 172.16/12, 192.168/16, 100.64/10, fc00::/7.
bool is_private_address(const Address& address);
/// 169.254/16, fe80::/10.
bool is_link_local(const Address& address);
/// Neither private, nor link-local, nor loopback.
bool is_public(const Address& address);
/// Whether the name is one that engines, hypervisors and this agent give to the networks of their guests.
bool is_bridge_of_host(std::string_view device);

/// Returns the addresses at which other machines may reach the host. `own_bridge` is the agent's, if it was renamed.
std::vector<HostAddress> outer_addresses(std::vector<HostAddress> all, std::string_view default_device,
                                         std::string_view own_bridge);
/// Returns the best of these for a cluster, one for each device: private before public, then IPv4 before IPv6, then the
/// device of the default route. With more than one, the operator has to choose.
std::vector<HostAddress> cluster_candidates(std::span<const HostAddress> outer, std::string_view default_device);

}  // namespace core::base
