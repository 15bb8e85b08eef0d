// Unpacks a gzip file piece by piece, with constant memory.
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

/// The bytes of a file, in memory or elsewhere. They can be read any number of times.
struct PackedBytes {
  /// Returns `length` bytes starting at `offset`. Reads never go past `size`.
  using Read = std::function<std::expected<std::string, std::string>(std::uint64_t offset, std::size_t length)>;

  PackedBytes(std::uint64_t file_size, Read reader) : size(file_size), read(std::move(reader)) {}
  /// Like a string_view, it does not own the bytes.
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
  /// `packed` must outlive the reader. More than `max_bytes` unpacked bytes are an error.
  GzipReader(const PackedBytes& packed, std::uint64_t max_bytes);
  ~GzipReader();
  GzipReader(const GzipReader&) = delete;
  GzipReader& operator=(const GzipReader&) = delete;

  /// At most `length` of the next bytes, valid until the next call. Empty at the end and after an error.
  std::string_view read_some(std::uint64_t length);
  /// These consume `length` bytes, or fewer at the end of the input.
  void append_to(std::string& out, std::uint64_t length);
  void skip(std::uint64_t length);

  /// How many unpacked bytes have been taken.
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
