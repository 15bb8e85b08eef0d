// The three files of an archive (archive.hpp), whichever program's state is in them: HashiCorp's Nomad has the same.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/server/archive.hpp"

namespace core::server {

struct ArchiveFiles {
  ArchiveMeta meta;
  std::string state;         // state.bin
  bool is_of_nomad = false;  // core/migration reads it
};

/// Verifies the checksums. The error says what was found, where, and what was wanted.
std::expected<ArchiveFiles, std::string> unpack_files(std::string_view bytes);
/// The snapshot in files that are not Nomad's.
std::expected<Archive, std::string> open_archive(const ArchiveFiles& files);

/// `more` is added to meta.json. An error when all of it takes more than `most` bytes.
std::expected<std::string, std::string> pack_files(std::uint64_t index, std::uint64_t term, std::string state,
                                                   const boost::json::object& more, WallTime made,
                                                   std::size_t most = max_archive_bytes);
std::string too_large_to_save(std::uint64_t bytes, std::size_t most);

}  // namespace core::server
