#include "io-real/net/http/gzip.hpp"

#include <zlib.h>

#include <algorithm>

#include "core/base/check.hpp"

namespace io_real::net::http {
namespace {

constexpr int gzip_window_bits = 15 + 16;  // zlib's way of saying: the largest window, gzip's header
constexpr int memory_level = 8;

Bytef* in_bytes(std::string_view bytes) { return reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data())); }

}  // namespace

struct GzipStream::State {
  z_stream stream{};
};

GzipStream::GzipStream() : state_(std::make_unique<State>()) {
  const int ready =
      ::deflateInit2(&state_->stream, Z_BEST_SPEED, Z_DEFLATED, gzip_window_bits, memory_level, Z_DEFAULT_STRATEGY);
  core::check(ready == Z_OK, "zlib takes our settings");
}

GzipStream::~GzipStream() { ::deflateEnd(&state_->stream); }

std::string GzipStream::add(std::string_view bytes, bool last) {
  core::check(bytes.size() < (std::size_t{1} << 31), "what is compressed at once is below 2 GiB");
  z_stream& stream = state_->stream;
  stream.next_in = in_bytes(bytes);
  stream.avail_in = static_cast<uInt>(bytes.size());
  const std::size_t room = bytes.size() / 2 + 1024;
  std::string out;
  do {
    out.resize(out.size() + room);
    stream.next_out = reinterpret_cast<Bytef*>(out.data() + out.size() - room);
    stream.avail_out = static_cast<uInt>(room);
    ::deflate(&stream, last ? Z_FINISH : Z_NO_FLUSH);
    out.resize(out.size() - stream.avail_out);
  } while (stream.avail_out == 0);
  return out;
}

std::string gzip(std::string_view bytes) { return GzipStream().add(bytes, true); }

std::expected<std::string, std::string> gunzip(std::string_view bytes, std::size_t max_bytes) {
  z_stream stream{};
  if (::inflateInit2(&stream, gzip_window_bits) != Z_OK) return std::unexpected("gzip: out of memory");
  stream.next_in = in_bytes(bytes);
  stream.avail_in = static_cast<uInt>(std::min<std::size_t>(bytes.size(), UINT32_MAX));
  std::string out;
  int result = Z_OK;
  while (result == Z_OK && out.size() <= max_bytes) {
    const auto before = out.size();
    out.resize(before + 65536);
    stream.next_out = reinterpret_cast<Bytef*>(out.data() + before);
    stream.avail_out = 65536;
    result = ::inflate(&stream, Z_NO_FLUSH);
    out.resize(out.size() - stream.avail_out);
  }
  ::inflateEnd(&stream);
  if (out.size() > max_bytes) return std::unexpected("gzip: too large");
  if (result != Z_STREAM_END) return std::unexpected("gzip: invalid");
  return out;
}

}  // namespace io_real::net::http
