// Bounds text from a plugin before it goes into an event, a node or the log.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace core::plugins {

inline constexpr std::size_t max_text_bytes = 2048;

/// Returns `text`, or its beginning followed by "..." if it is longer than `max_bytes`. Cuts between characters.
inline std::string shortened(std::string_view text, std::size_t max_bytes = max_text_bytes) {
  if (text.size() <= max_bytes) return std::string(text);
  while (max_bytes > 0 && (static_cast<unsigned char>(text[max_bytes]) & 0xc0U) == 0x80U) --max_bytes;
  return std::string(text.substr(0, max_bytes)) + "...";
}

}  // namespace core::plugins
