// Writes gzip-compressed tar archives (POSIX ustar).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace core::server {

inline constexpr std::size_t tar_block = 512;

struct TarFile {
  std::string name;  // at most 100 bytes, plus a directory prefix of at most 155
  std::string bytes;
};

/// A file is its header, its bytes and their padding. It must be smaller than 64 GiB.
std::string tar_header(std::string_view name, std::uint64_t size, WallTime made);
std::string tar_padding(std::uint64_t size);
std::string make_tar(const std::vector<TarFile>& files, WallTime made);
/// Returns the header checksum, counting the checksum field as spaces.
std::uint64_t tar_header_sum(std::string_view header);

std::string gzipped(std::string_view plain);

}  // namespace core::server
