// The host's files as an isolated task may read them.
//
// Such a task has capabilities like dac_override and setuid, or runs as root, so the modes of files do not stop it. But
// it must not read what the host keeps for root, such as the agent's TLS keys. It gets what its user could read on the
// host, and a task of root gets what `nobody` could.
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
  /// `user`: the task's; nothing is root.
  explicit HostView(const std::optional<TaskUser>& user);

  /// A read-only mount of the folder `source` through which nobody reads more than the user can, whatever the reader's
  /// own rights are. `empty` is an empty folder. It changes the credentials of the process for a moment, so the process
  /// must have one thread. Empty with errno set where overlayfs cannot be used.
  Fd mount_of(const Fd& source, const Fd& empty) const;

  bool may_read(const struct stat& status) const;
  /// What the user cannot read below `source`, as relative paths. For where mount_of() fails: it walks the whole tree.
  /// Nothing, with errno set, when an error has kept a part of it from view.
  std::optional<std::vector<std::filesystem::path>> closed_below(const Fd& source) const;

 private:
  bool find_closed(const Fd& folder, const std::filesystem::path& path, std::vector<std::filesystem::path>& out) const;

  TaskUser reader_;
};

}  // namespace io_real::host
