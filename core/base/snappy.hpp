// Snappy's block format, which Nomad's API uses for the payloads of dispatched jobs.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace core::base {

/// Encodes `bytes` as a valid block, without compressing them.
std::string snappy_block(std::string_view bytes);
/// Decodes a block. Returns nullopt if it is invalid or the output would exceed the size limit.
std::optional<std::string> from_snappy_block(std::string_view block, std::size_t most);

}  // namespace core::base
