#include "core/base/snappy.hpp"

#include <algorithm>
#include <cstdint>

namespace core::base {
namespace {

constexpr std::size_t longest_literal = 65536;

/// Consumes a little-endian number from the front of `rest`.
std::optional<std::size_t> take_number(std::string_view& rest, std::size_t bytes) {
  if (rest.size() < bytes) return std::nullopt;
  std::size_t out = 0;
  for (std::size_t i = 0; i < bytes; ++i)
    out |= static_cast<std::size_t>(static_cast<unsigned char>(rest[i])) << (8 * i);
  rest.remove_prefix(bytes);
  return out;
}

}  // namespace

std::string snappy_block(std::string_view bytes) {
  std::string out;
  for (std::size_t size = bytes.size();; size >>= 7) {
    out += static_cast<char>((size & 0x7f) | (size > 0x7f ? 0x80 : 0));
    if (size <= 0x7f) break;
  }
  while (!bytes.empty()) {
    const std::size_t length = std::min(bytes.size(), longest_literal);
    out += static_cast<char>(61 << 2);  // a literal; the next two bytes hold its length minus one
    out += static_cast<char>((length - 1) & 0xff);
    out += static_cast<char>((length - 1) >> 8);
    out += bytes.substr(0, length);
    bytes.remove_prefix(length);
  }
  return out;
}

std::optional<std::string> from_snappy_block(std::string_view block, std::size_t most) {
  std::size_t size = 0;
  for (unsigned shift = 0;; shift += 7) {
    if (block.empty() || shift > 28) return std::nullopt;
    const auto byte = static_cast<unsigned char>(block.front());
    block.remove_prefix(1);
    size |= static_cast<std::size_t>(byte & 0x7f) << shift;
    if (byte < 0x80) break;
  }
  if (size > most) return std::nullopt;
  std::string out;
  while (!block.empty()) {
    const auto tag = static_cast<unsigned char>(block.front());
    block.remove_prefix(1);
    if ((tag & 3) == 0) {
      std::size_t length = tag >> 2;
      if (length >= 60) {
        const auto longer = take_number(block, length - 59);
        if (!longer) return std::nullopt;
        length = *longer;
      }
      if (length >= block.size() || out.size() + length + 1 > size) return std::nullopt;
      out += block.substr(0, length + 1);
      block.remove_prefix(length + 1);
      continue;
    }
    // A back-reference to earlier output. Source and destination may overlap.
    const auto offset = take_number(block, (tag & 3) == 1 ? 1 : (tag & 3) == 2 ? 2 : 4);
    if (!offset) return std::nullopt;
    const std::size_t back = (tag & 3) == 1 ? *offset | static_cast<std::size_t>(tag >> 5) << 8 : *offset;
    const std::size_t length = (tag & 3) == 1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1;
    if (back == 0 || back > out.size() || out.size() + length > size) return std::nullopt;
    for (std::size_t i = 0; i < length; ++i) out += out[out.size() - back];
  }
  return out.size() == size ? std::optional(std::move(out)) : std::nullopt;
}

}  // namespace core::base
