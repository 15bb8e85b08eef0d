#include "core/server/consensus/compression.hpp"

#include <zstd.h>

#include "core/base/check.hpp"

namespace core::server {

std::string compressed(std::string_view bytes) {
  constexpr int fastest_level = 1;
  std::string out;
  out.resize_and_overwrite(ZSTD_compressBound(bytes.size()), [&](char* at, std::size_t room) {
    const std::size_t size = ZSTD_compress(at, room, bytes.data(), bytes.size(), fastest_level);
    check(ZSTD_isError(size) == 0, "zstd can compress into a buffer of its own bound");
    return size;
  });
  return out;
}

std::optional<std::string> decompressed(std::string_view frame, std::size_t max_bytes) {
  // An unknown size and an error are reported as the two largest numbers.
  const auto size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (size > max_bytes) return std::nullopt;
  std::string out;
  bool is_whole = false;
  out.resize_and_overwrite(size, [&](char* at, std::size_t /*room*/) {
    is_whole = ZSTD_decompress(at, size, frame.data(), frame.size()) == size;
    return is_whole ? size : 0;
  });
  if (!is_whole) return std::nullopt;
  return out;
}

}  // namespace core::server
