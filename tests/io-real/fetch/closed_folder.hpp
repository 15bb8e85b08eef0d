// A root agent's worker reaches a private folder through a mount, which root in a container may be unable to create.
#pragma once

#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>

namespace io_real::fetch {

inline bool may_mount() {
  const pid_t child = ::fork();
  if (child == 0) ::_exit(::unshare(CLONE_NEWNS) == 0 ? 0 : 1);
  int status = 1;
  ::waitpid(child, &status, 0);
  return status == 0;
}

/// In that case, opens the folder's permissions as the worker's error message recommends.
inline void open_if_root_cannot_mount(const std::filesystem::path& folder) {
  if (::geteuid() == 0 && !may_mount())
    std::filesystem::permissions(folder, std::filesystem::perms::others_exec, std::filesystem::perm_options::add);
}

}  // namespace io_real::fetch
