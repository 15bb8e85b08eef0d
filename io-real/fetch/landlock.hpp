// Which files a process may see, by the kernel's Landlock (Linux 5.13 or later; before that it keeps nothing from it).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/host/system/fd.hpp"

namespace io_real::fetch {

class Landlock {
 public:
  /// Rules that let a process write below `folder`, run the system's programs, find hosts and certificates, and what
  /// `extra_paths` name ("d:r:/srv/git": d or f, then some of r, w, x, c).
  Landlock(const std::string& folder, const std::vector<std::string>& extra_paths);
  /// For the calling process and its children, for ever. "" or the error.
  std::string enforce() const;

 private:
  void allow(const std::string& path, std::uint64_t rights);
  void allow_extra(std::string_view extra);

  std::uint64_t handled_ = 0;
  host::Fd rules_;
  std::string error_;
};

}  // namespace io_real::fetch
