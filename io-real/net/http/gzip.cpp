#include "io-real/net/http/gzip.hpp"

#include <zlib.h>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <utility>

#include "core/base/check.hpp"

namespace io_real::net::http {
namespace {

constexpr int gzip_window_bits = 15 + 16;  // zlib's way of saying: the largest window, gzip's header
constexpr int raw_window_bits = -15;       // the same window, and no header
constexpr int memory_level = 8;
constexpr std::string_view gzip_header{"\x1f\x8b\x08\0\0\0\0\0\x04\x03",
                                       10};  // deflate, no name or time, fastest, Unix

Bytef* in_bytes(std::string_view bytes) { return reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data())); }

}  // namespace

// Deflate blocks that refer to nothing before them and end at a byte's end, so that they fit into any stream.
struct PackedPiece {
  std::string plain;
  bool last = false;
  std::string packed;
  uLong crc = 0;
};

static PackedPiece pack_piece(std::string_view bytes, bool last) {
  z_stream stream{};
  const int ready =
      ::deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, raw_window_bits, memory_level, Z_DEFAULT_STRATEGY);
  core::check(ready == Z_OK, "zlib accepts the compression settings");
  stream.next_in = in_bytes(bytes);
  stream.avail_in = static_cast<uInt>(bytes.size());
  const std::size_t room = bytes.size() / 8 + 1024;
  std::string out;
  do {
    out.resize(out.size() + room);
    stream.next_out = reinterpret_cast<Bytef*>(out.data() + out.size() - room);
    stream.avail_out = static_cast<uInt>(room);
    ::deflate(&stream, last ? Z_FINISH : Z_SYNC_FLUSH);
    out.resize(out.size() - stream.avail_out);
  } while (stream.avail_out == 0);
  ::deflateEnd(&stream);
  return {"", last, std::move(out), ::crc32_z(0, in_bytes(bytes), bytes.size())};
}

// The watchers of one list get the same bytes at about the same time. So the pieces of late are kept while any stream
// is open, and after that the last one.
class RecentPieces {
 public:
  void stream_opened() { ++streams_; }
  void stream_closed() {
    if (--streams_ == 0) keep_at_most(1);
  }

  /// Valid until the next call.
  const PackedPiece& packed(std::string_view bytes, bool last) {
    const auto found =
        std::ranges::find_if(pieces_, [&](const auto& one) { return one.last == last && one.plain == bytes; });
    if (found != pieces_.end()) return *found;
    keep_at_most(max_pieces - 1);
    pieces_.push_front(pack_piece(bytes, last));
    pieces_.front().plain = bytes;
    return pieces_.front();
  }

 private:
  static constexpr std::size_t max_pieces = 32;

  void keep_at_most(std::size_t count) { pieces_.resize(std::min(count, pieces_.size())); }

  std::deque<PackedPiece> pieces_;  // the newest first
  std::size_t streams_ = 0;
};

struct GzipStream::State {
  std::shared_ptr<RecentPieces> recent;
  bool has_begun = false;
  uLong crc = 0;
  std::uint32_t size = 0;  // modulo 2^32
};

GzipStream::GzipStream() : state_(std::make_unique<State>()) {
  thread_local const auto of_this_thread = std::make_shared<RecentPieces>();
  state_->recent = of_this_thread;
  state_->recent->stream_opened();
}

GzipStream::~GzipStream() { state_->recent->stream_closed(); }

std::string GzipStream::add(std::string_view bytes, bool last) {
  constexpr std::size_t max_kept_bytes = 256 << 10;
  core::check(bytes.size() < (std::size_t{1} << 31), "the input to compress is smaller than 2 GiB");
  PackedPiece own;
  const PackedPiece& piece =
      bytes.size() <= max_kept_bytes ? state_->recent->packed(bytes, last) : own = pack_piece(bytes, last);
  std::string out(std::exchange(state_->has_begun, true) ? "" : gzip_header);
  out += piece.packed;
  state_->crc = ::crc32_combine(state_->crc, piece.crc, static_cast<z_off_t>(bytes.size()));
  state_->size += static_cast<std::uint32_t>(bytes.size());
  if (last)
    for (const auto number : {static_cast<std::uint32_t>(state_->crc), state_->size})
      for (int shift = 0; shift < 32; shift += 8) out += static_cast<char>(number >> shift);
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
  if (out.size() > max_bytes) return std::unexpected("gzip: decompressed data is too large");
  if (result != Z_STREAM_END) return std::unexpected("gzip: invalid data");
  return out;
}

}  // namespace io_real::net::http
