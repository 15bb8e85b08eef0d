// Reads and writes the three files of a snapshot archive (archive.hpp). HashiCorp's Nomad uses the same layout.
//
// An archive is streamed twice. The first pass verifies it and keeps only the two small files, so rejecting a corrupt
// archive takes only a few MiB of memory. The second pass loads a single copy of state.bin.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/object.hpp>

#include "core/server/archive/archive.hpp"
#include "core/server/archive/gzip_reader.hpp"

namespace core::server {

struct ArchiveFiles {
  ArchiveMeta meta;
  std::string state;         // state.bin
  bool is_of_nomad = false;  // written by HashiCorp's Nomad (see core/migration)
};

/// An archive with verified checksums. Errors give the location, the value found and the value expected.
class VerifiedArchive {
 public:
  static std::expected<VerifiedArchive, std::string> verify(PackedBytes packed);

  const ArchiveMeta& meta() const { return meta_; }
  bool is_of_nomad() const { return is_of_nomad_; }
  /// Both functions unpack state.bin. Do not call open() on an archive written by HashiCorp's Nomad.
  std::expected<ArchiveFiles, std::string> files() const;
  std::expected<Archive, std::string> open() const;

 private:
  explicit VerifiedArchive(PackedBytes packed) : packed_(std::move(packed)) {}

  PackedBytes packed_;
  ArchiveMeta meta_;
  bool is_of_nomad_ = false;
  std::uint64_t state_offset_ = 0;  // offset of state.bin in the tar file
  std::uint64_t state_size_ = 0;
};

/// Verifies an archive and unpacks it.
std::expected<ArchiveFiles, std::string> unpack_files(const PackedBytes& packed);
/// Decodes the snapshot. The files must not come from HashiCorp's Nomad.
std::expected<Archive, std::string> open_archive(const ArchiveFiles& files);

/// Builds an archive and adds `more` to meta.json. Fails if the total size exceeds the limit.
std::expected<std::string, std::string> pack_files(std::uint64_t index, std::uint64_t term, std::string state,
                                                   const boost::json::object& more, WallTime made,
                                                   std::size_t most = max_archive_bytes);
std::string too_large_to_save(std::uint64_t bytes, std::size_t most);

}  // namespace core::server
