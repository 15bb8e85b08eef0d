// Names to addresses, by the system's resolver. Blocks for as long as that takes.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "core/base/address.hpp"

namespace io_real::net {

/// One address at least, or why there is none, in Go's words: "lookup db.local: no such host".
using Addresses = std::expected<std::vector<core::Address>, std::string>;

/// The addresses of a host, with port 0; or, for "_service._tcp.domain", those that its SRV records name, with their
/// ports.
Addresses look_up(const std::string& name);

}  // namespace io_real::net
