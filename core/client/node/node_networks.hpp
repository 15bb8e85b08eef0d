// The node's networks: the host's interfaces, with the names that jobs may ask for (`host_network`).
#pragma once

#include <optional>
#include <string_view>

#include "core/base/address.hpp"
#include "core/client/client.hpp"

namespace core::client {

/// Replaces the host networks of the node's resources, which come first, and its main address.
void set_networks(model::Node& node, const Config& config, const world::HostFingerprinted& host);

/// Does `ip` lie in one of `cidrs` ("10.0.0.0/8,fd00::/8")? What is no such text holds nothing.
bool is_in_cidrs(std::string_view cidrs, const Address& ip);

}  // namespace core::client
