// Sandboxes the calling process for a download: drops privileges, and restricts file access and system calls.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace io_real::fetch {

struct Confinement {
  std::string folder;                    // the only writable directory; owned by `nobody` if the agent is root
  bool isolate = true;                   // also restricts file access if the kernel supports Landlock
  std::vector<std::string> extra_paths;  // in the form "d:rx:/srv/git"
  std::uint64_t max_file_bytes = 0;      // 0 means no limit
};

inline constexpr unsigned nobody = 65534;

struct Confined {
  std::string folder;  // the path of Confinement::folder in the sandbox; also the working directory
  std::string error;
};
/// Sandboxes the calling process. The sandbox cannot be removed, and child processes inherit it.
Confined confine(const Confinement& what);

}  // namespace io_real::fetch
