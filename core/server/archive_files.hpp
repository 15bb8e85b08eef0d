// The three files of an archive (archive.hpp), whichever program's state is in them: HashiCorp's Nomad has the same.
//
// An archive is read as a stream, twice. The first pass verifies it and keeps only the two small files, so a damaged
// archive is refused with a few MiB of memory. The second pass keeps the state, once.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/object.hpp>

#include "core/server/archive.hpp"
#include "core/server/gzip_reader.hpp"

namespace core::server {

struct ArchiveFiles {
  ArchiveMeta meta;
  std::string state;         // state.bin
  bool is_of_nomad = false;  // core/migration reads it
};

/// An archive whose checksums are right. Errors say what was found, where, and what was wanted.
class VerifiedArchive {
 public:
  static std::expected<VerifiedArchive, std::string> verify(PackedBytes packed);

  const ArchiveMeta& meta() const { return meta_; }
  bool is_of_nomad() const { return is_of_nomad_; }
  /// Each of these unpacks state.bin. `open` is for archives that are not Nomad's.
  std::expected<ArchiveFiles, std::string> files() const;
  std::expected<Archive, std::string> open() const;

 private:
  explicit VerifiedArchive(PackedBytes packed) : packed_(std::move(packed)) {}

  PackedBytes packed_;
  ArchiveMeta meta_;
  bool is_of_nomad_ = false;
  std::uint64_t state_offset_ = 0;  // in the tar
  std::uint64_t state_size_ = 0;
};

/// Verifies an archive and unpacks it.
std::expected<ArchiveFiles, std::string> unpack_files(const PackedBytes& packed);
/// The snapshot in files that are not Nomad's.
std::expected<Archive, std::string> open_archive(const ArchiveFiles& files);

/// `more` is added to meta.json. An error when all of it takes more than `most` bytes.
std::expected<std::string, std::string> pack_files(std::uint64_t index, std::uint64_t term, std::string state,
                                                   const boost::json::object& more, WallTime made,
                                                   std::size_t most = max_archive_bytes);
std::string too_large_to_save(std::uint64_t bytes, std::size_t most);

}  // namespace core::server
