// Maps the signal names in job files to Linux signal numbers (amd64 and arm64).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace core::world {

/// Returns the number for a name such as "SIGHUP", or nullopt if Nomad does not support the name.
std::optional<std::int32_t> signal_number(std::string_view name);
/// All names, sorted and comma-separated, for the `os.signals` attribute.
const std::string& signal_names();

}  // namespace core::world
