// Where the servers are, according to a program, DNS or a cloud.
#pragma once

#include <string>

#include "io-real/net/lookup.hpp"

namespace io_real::discover {

/// Answers a core::base::DiscoveryQuery. Blocks, each request and a program for a limited time. The port of an address
/// is 0 where the source names none.
net::Addresses servers(const std::string& query);

}  // namespace io_real::discover
