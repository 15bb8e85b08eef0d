#include "core/server/archive/archive_writer.hpp"

#include <fmt/format.h>
#include <openssl/evp.h>
#include <zlib.h>
#include <array>
#include <boost/json/serialize.hpp>
#include <utility>
#include "core/base/check.hpp"
#include "core/base/text.hpp"
#include "core/server/archive/archive_files.hpp"
#include "core/server/archive/tar.hpp"
#include "core/server/consensus/compression.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/storage/snapshots.hpp"

namespace core::server {
namespace {

class GzipWriter {
 public:
  explicit GzipWriter(int level) {
    constexpr int window_with_gzip_header = 15 + 16;
    check(deflateInit2(&stream_, level, Z_DEFLATED, window_with_gzip_header, 8, Z_DEFAULT_STRATEGY) == Z_OK,
          "zlib initializes");
  }
  GzipWriter(const GzipWriter&) = delete;
  GzipWriter& operator=(const GzipWriter&) = delete;
  ~GzipWriter() { deflateEnd(&stream_); }

  void add(std::string_view bytes) {
    for (std::size_t at = 0; at < bytes.size(); at += buffer_.size())
      write(bytes.substr(at, buffer_.size()), Z_NO_FLUSH);
  }
  SavedArchive finish() {
    write({}, Z_FINISH);
    return {std::move(out_), hash_.finish()};
  }

 private:
  void write(std::string_view bytes, int flush) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    for (stream_.avail_out = 0; stream_.avail_out == 0;) {
      stream_.next_out = reinterpret_cast<Bytef*>(buffer_.data());
      stream_.avail_out = static_cast<uInt>(buffer_.size());
      check(deflate(&stream_, flush) != Z_STREAM_ERROR, "the state of zlib is intact");
      const std::string_view made(buffer_.data(), buffer_.size() - stream_.avail_out);
      out_.append(made);
      hash_.add(made);
    }
  }

  z_stream stream_{};
  std::string buffer_ = std::string(64 << 10, '\0');
  ArchiveBytes out_;
  Sha256Stream hash_;
};

}  // namespace

std::string gzipped(std::string_view plain) {
  GzipWriter out(Z_BEST_SPEED);
  out.add(plain);
  return out.finish().bytes.whole();
}

Sha256Stream::Sha256Stream() : context_(EVP_MD_CTX_new(), &EVP_MD_CTX_free) {
  check(context_ && EVP_DigestInit_ex(static_cast<EVP_MD_CTX*>(context_.get()), EVP_sha256(), nullptr) == 1,
        "SHA-256 is available");
}

void Sha256Stream::add(std::string_view bytes) {
  EVP_DigestUpdate(static_cast<EVP_MD_CTX*>(context_.get()), bytes.data(), bytes.size());
}

std::string Sha256Stream::finish() {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned int length = 0;
  EVP_DigestFinal_ex(static_cast<EVP_MD_CTX*>(context_.get()), digest.data(), &length);
  return {digest.begin(), digest.begin() + length};
}

ArchiveContents contents_of(const raft::Snapshot& snapshot) {
  ArchiveContents out{snapshot.meta.index.value,
                      snapshot.meta.term.value,
                      snapshot.chunks,
                      {{"Format", "nomad-cpp"}, {"FormatVersion", storage::version_of(snapshot)}}};
  constexpr std::uint64_t mostly_zstd_from = 512 << 10;  // the start of a snapshot is never compressed
  out.is_compressed = snapshot.level >= level_of_compression && snapshot.bytes() > mostly_zstd_from;
  out.state.insert(out.state.begin(), std::make_shared<const std::string>(storage::encode_header(snapshot)));
  return out;
}

std::expected<SavedArchive, std::string> write_archive(ArchiveContents contents, WallTime made, std::size_t most) {
  std::uint64_t size = 0;
  for (const raft::Payload& part : contents.state) size += part->size();
  if (size > most) return std::unexpected(too_large_to_save(size, most));
  const std::int64_t milliseconds = made.is_set() ? made.unix_ns / 1'000'000 : 0;
  boost::json::object meta{{"Version", ArchiveMeta{}.version},
                           {"ID", fmt::format("{}-{}-{}", contents.term, contents.index, milliseconds)},
                           {"Index", contents.index},
                           {"Term", contents.term},
                           {"Size", size}};
  for (const auto& member : contents.more_meta) meta[member.key()] = member.value();
  const std::string meta_text = boost::json::serialize(meta) + "\n";
  const std::string before = tar_header("meta.json", meta_text.size(), made) + meta_text +
                             tar_padding(meta_text.size()) + tar_header("state.bin", size, made);

  // Readers refuse a large file that is compressed too well, so such a file is not compressed.
  GzipWriter out(contents.is_compressed || size > max_unpacked_bytes(0) / 2 ? Z_NO_COMPRESSION : Z_BEST_SPEED);
  out.add(before);
  Sha256Stream state_hash;
  for (raft::Payload& part : contents.state) {
    state_hash.add(*part);
    out.add(*std::exchange(part, nullptr));
  }
  const std::string sums = fmt::format("{}  meta.json\n{}  state.bin\n", base::hex_of_bytes(sha256(meta_text)),
                                       base::hex_of_bytes(state_hash.finish()));
  const std::string after = tar_padding(size) + make_tar({{"SHA256SUMS", sums}}, made);
  out.add(after);
  if (const auto all = before.size() + size + after.size(); all > most)
    return std::unexpected(too_large_to_save(all, most));
  return out.finish();
}

std::expected<SavedArchive, std::string> save_archive(state::State state, raft::SnapshotMeta meta, WallTime made) {
  constexpr std::size_t chunk_bytes = 256 << 10;
  BuildSnapshot build(std::move(state), std::move(meta), chunk_bytes, {.compressed = true}, nullptr, unknown_origin);
  build.run();
  if (!build.error().empty()) return std::unexpected(build.error());
  ArchiveContents contents = contents_of(*build.take());
  return write_archive(std::move(contents), made, max_archive_bytes);
}

std::expected<std::string, std::string> in_one_piece(const std::expected<SavedArchive, std::string>& saved) {
  if (!saved) return std::unexpected(saved.error());
  return saved->bytes.whole();
}

}  // namespace core::server
