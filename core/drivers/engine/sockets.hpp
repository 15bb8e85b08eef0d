// Reads the kernel's tables of TCP sockets.
#pragma once

#include <set>
#include <string_view>

#include "core/base/address.hpp"

namespace core::drivers::engine {

/// Returns the listening sockets in the text of /proc/PID/net/tcp and tcp6. Other lines are skipped.
std::set<Address> listening_addresses(std::string_view tables);

}  // namespace core::drivers::engine
