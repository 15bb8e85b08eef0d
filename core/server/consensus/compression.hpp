// zstd frames, for large log entries and snapshots. They repeat much, because the allocations of a group are alike.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace core::server {

/// The feature level that reads compressed entries and snapshots.
inline constexpr std::uint32_t level_of_compression = 4;

std::string compressed(std::string_view bytes);

/// Returns nothing if the frame is damaged, or holds more than `max_bytes`.
std::optional<std::string> decompressed(std::string_view frame, std::size_t max_bytes);

}  // namespace core::server
