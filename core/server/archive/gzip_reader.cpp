#include "core/server/archive/gzip_reader.hpp"

#include <algorithm>

#include <zlib.h>

#include <fmt/format.h>

#include "core/base/check.hpp"

namespace core::server {
namespace {

constexpr int gzip_window = 15 + 16;
constexpr std::size_t gzip_piece_bytes = 64 << 10;

}  // namespace

std::string archive_too_large(std::uint64_t max_bytes) {
  return fmt::format("the archive exceeds the limit of {} bytes", max_bytes);
}

GzipReader::GzipReader(const PackedBytes& packed, std::uint64_t max_bytes)
    : packed_(packed), max_bytes_(max_bytes), stream_(std::make_unique<z_stream>()), output_(gzip_piece_bytes, '\0') {
  check(inflateInit2(stream_.get(), gzip_window) == Z_OK, "zlib initializes");
}

GzipReader::~GzipReader() { inflateEnd(stream_.get()); }

void GzipReader::unpack_more() {
  z_stream& stream = *stream_;
  if (stream.avail_in == 0 && stream.total_in < packed_.size) {
    auto more =
        packed_.read(stream.total_in, std::min<std::uint64_t>(gzip_piece_bytes, packed_.size - stream.total_in));
    if (!more) {
      error_ = fmt::format("the archive cannot be read at offset {}: {}", stream.total_in, more.error());
      return;
    }
    input_ = std::move(*more);
    stream.next_in = reinterpret_cast<Bytef*>(input_.data());
    stream.avail_in = static_cast<uInt>(input_.size());
  }
  stream.next_out = reinterpret_cast<Bytef*>(output_.data());
  stream.avail_out = static_cast<uInt>(output_.size());
  const int result = inflate(&stream, Z_NO_FLUSH);
  ended_ = result == Z_STREAM_END;
  if (stream.total_out > max_bytes_)
    error_ = archive_too_large(max_bytes_);
  else if (result != Z_OK && !ended_)
    error_ = fmt::format("the archive is damaged at offset {}: {}", stream.total_in,
                         stream.msg != nullptr ? stream.msg : "unexpected end of file");
  else if (ended_ && stream.total_in != packed_.size)
    error_ = fmt::format("the archive ends at offset {}, and {} bytes follow it", stream.total_in,
                         packed_.size - stream.total_in);
  else
    unread_ = std::string_view(output_).substr(0, output_.size() - stream.avail_out);
}

std::string_view GzipReader::read_some(std::uint64_t length) {
  while (unread_.empty() && !ended_ && error_.empty()) unpack_more();
  const std::string_view out = unread_.substr(0, length);
  unread_.remove_prefix(out.size());
  offset_ += out.size();
  return out;
}

void GzipReader::append_to(std::string& out, std::uint64_t length) {
  while (length > 0) {
    const std::string_view piece = read_some(length);
    if (piece.empty()) return;
    out += piece;
    length -= piece.size();
  }
}

void GzipReader::skip(std::uint64_t length) {
  while (length > 0) {
    const std::size_t taken = read_some(length).size();
    if (taken == 0) return;
    length -= taken;
  }
}

}  // namespace core::server
