// Signals by the names that job files use, with the numbers that Linux has on amd64 and arm64.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace core::world {

/// Of "SIGHUP"; nothing for a name that Nomad does not know.
std::optional<std::int32_t> signal_number(std::string_view name);
/// All names, as the attribute `os.signals` has them: in alphabetical order, with commas between.
const std::string& signal_names();

}  // namespace core::world
