// Decompresses a gzip file incrementally, using constant memory.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

struct z_stream_s;

namespace core::server {

/// Random read access to a file's contents, which may be in memory or behind a callback.
struct PackedBytes {
  /// Returns `length` bytes starting at `offset`. Reads never go past `size`.
  using Read = std::function<std::expected<std::string, std::string>(std::uint64_t offset, std::size_t length)>;

  PackedBytes(std::uint64_t file_size, Read reader) : size(file_size), read(std::move(reader)) {}
  /// Wraps bytes in memory without copying them, so they must outlive this object.
  template <std::convertible_to<std::string_view> Bytes>
  PackedBytes(const Bytes& bytes)
      : size(std::string_view(bytes).size()),
        read([view = std::string_view(bytes)](std::uint64_t offset, std::size_t length) {
          return std::string(view.substr(offset, length));
        }) {}

  std::uint64_t size = 0;
  Read read;
};

class GzipReader {
 public:
  /// `packed` must outlive the reader. Reading fails if the decompressed data exceeds `max_bytes`.
  GzipReader(const PackedBytes& packed, std::uint64_t max_bytes);
  ~GzipReader();
  GzipReader(const GzipReader&) = delete;
  GzipReader& operator=(const GzipReader&) = delete;

  /// Returns up to `length` decompressed bytes, which stay valid until the next call. The result is empty at the end of
  /// the input and after an error.
  std::string_view read_some(std::uint64_t length);
  /// append_to() and skip() consume `length` bytes, or fewer at the end of the input or after an error.
  void append_to(std::string& out, std::uint64_t length);
  void skip(std::uint64_t length);

  /// Returns the number of decompressed bytes consumed so far.
  std::uint64_t offset() const { return offset_; }
  /// Empty if no error has occurred. The gzip checksum is verified only at the end.
  const std::string& error() const { return error_; }

 private:
  void unpack_more();

  const PackedBytes& packed_;
  std::uint64_t max_bytes_;
  std::unique_ptr<z_stream_s> stream_;
  std::string input_;
  std::string output_;
  std::string_view unread_;  // points into output_
  std::uint64_t offset_ = 0;
  bool ended_ = false;
  std::string error_;
};

std::string archive_too_large(std::uint64_t max_bytes);

}  // namespace core::server
