// What a task gets for its devices: variables, mounts and device nodes.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "core/wire/plugin/device.hpp"

namespace core::client {

/// Checks a plugin's response to Reserve and adds it to `reservation`, which may hold those of other plugins. An empty
/// path in the task becomes the host's path, and empty permissions become "rwm".
std::expected<void, std::string> add_reservation(wire::plugin::DeviceReservation& reservation,
                                                 std::string_view response);

}  // namespace core::client
