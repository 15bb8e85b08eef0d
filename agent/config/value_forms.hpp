// Parsers for settings with a special syntax.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace agent::config {

/// Parses a Linux CPU list such as "0-3,8" into sorted, unique cores. Returns nullopt if it is invalid.
std::optional<std::vector<std::uint16_t>> parse_cores(std::string_view text);

/// Converts a case-insensitive name such as "LOCAL0" to its openlog(3) value.
std::optional<int> parse_syslog_facility(std::string_view name);

}  // namespace agent::config
