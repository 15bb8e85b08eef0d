// The address for test sockets.
#pragma once

#include <string>

#include "core/base/address.hpp"

namespace tests {

/// 127.0.0.1 with a port that the system chooses.
inline const core::Address loopback{std::string("\x7f\0\0\1", 4), 0};

}  // namespace tests
