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

std::string make_tar(const std::vector<TarFile>& files, WallTime made);
/// Returns the header checksum, counting the checksum field as spaces.
std::uint64_t tar_header_sum(std::string_view header);

std::string gzipped(std::string_view plain);

}  // namespace core::server
