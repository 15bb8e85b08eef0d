// Unpacks archives with libarchive. An entry that would escape the target directory is an error.
#pragma once

#include <cstdint>
#include <string>

#include "io-real/fetch/libraries.hpp"

namespace io_real::fetch {

struct Unpacking {
  std::string archive;  // path of the archive file
  std::string type;     // an archive type from core::artifact, such as "tar.gz" or "zip"
  std::string target;   // an existing directory, or the file to create
  bool single_file = false;
  std::uint64_t max_bytes = 0;  // 0: no limit
  std::uint64_t max_files = 0;
};

/// Unpacks the archive. Returns "" on success, or an error message.
std::string unpack(const Archive& library, const Unpacking& what);

}  // namespace io_real::fetch
