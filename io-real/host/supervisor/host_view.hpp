// Restricts which host files an isolated task can read.
//
// An isolated task runs as root or has capabilities such as dac_override and setuid, so file modes do not restrict it.
// It still must not read root-only host files such as the agent's TLS keys. The task can therefore read only what its
// user can read on the host. A task that runs as root can read only what `nobody` can.
#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <optional>
#include <vector>

#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

class HostView {
 public:
  /// `user` is the task's user, or nullopt for root.
  explicit HostView(const std::optional<TaskUser>& user);

  /// Returns a read-only mount of `source` that limits every reader to the user's permissions. `empty` is an empty
  /// directory. The process must be single-threaded, because its credentials change temporarily. Returns an empty Fd
  /// and sets errno if overlayfs is unavailable.
  Fd mount_of(const Fd& source, const Fd& empty) const;

  bool may_read(const struct stat& status) const;
  /// Returns the relative paths below `source` that the user cannot read. This fallback for mount_of() walks the whole
  /// tree. Returns nullopt and sets errno if the walk was incomplete.
  std::optional<std::vector<std::filesystem::path>> closed_below(const Fd& source) const;

 private:
  bool find_closed(const Fd& folder, const std::filesystem::path& path, std::vector<std::filesystem::path>& out) const;

  TaskUser reader_;
};

}  // namespace io_real::host
