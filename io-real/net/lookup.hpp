// Blocking name resolution with the system resolver.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "core/base/address.hpp"

namespace io_real::net {

/// At least one address, or an error in Go's format: "lookup db.local: no such host".
using Addresses = std::expected<std::vector<core::Address>, std::string>;

/// Returns a host's addresses, with port 0. For "_service._tcp.domain", returns the addresses and ports of the SRV
/// targets.
Addresses look_up(const std::string& name);

}  // namespace io_real::net
