// Maps the host's interfaces to the network names that jobs can request with `host_network`.
#pragma once

#include <optional>
#include <string_view>

#include "core/base/address.hpp"
#include "core/client/client.hpp"

namespace core::client {

/// Replaces the node's main address and its host networks, which are listed first in its resources.
void set_networks(model::Node& node, const Config& config, const world::HostFingerprinted& host);

/// True if `ip` is in one of `cidrs` ("10.0.0.0/8,fd00::/8"). An invalid CIDR matches nothing.
bool is_in_cidrs(std::string_view cidrs, const Address& ip);

}  // namespace core::client
