// Parses sizes such as "100GB", "1.5 GiB" and "4096".
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace agent::config {

/// Returns the size in bytes, or nullopt if the text is invalid or the size exceeds 9.2e18 bytes (just under 2^63).
std::optional<std::uint64_t> parse_byte_size(std::string_view text);

}  // namespace agent::config
