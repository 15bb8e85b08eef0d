// Restricts file access with Landlock. It has no effect before Linux 5.13.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/host/system/fd.hpp"

namespace io_real::fetch {

class Landlock {
 public:
  /// Allows writing below `folder`, running system programs, reading resolver files and certificates, and accessing
  /// `extra_paths`. An entry such as "d:r:/srv/git" has a type (d for directory, f for file), rights (any of r, w, x,
  /// and c for create) and a path.
  Landlock(const std::string& folder, const std::vector<std::string>& extra_paths);
  /// Permanently applies the rules to this process and its children. Returns an error message, or "" on success.
  std::string enforce() const;

 private:
  void allow(const std::string& path, std::uint64_t rights);
  void allow_extra(std::string_view extra);

  std::uint64_t handled_ = 0;
  host::Fd rules_;
  std::string error_;
};

}  // namespace io_real::fetch
