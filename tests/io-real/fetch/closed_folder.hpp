// When the agent runs as root, its download worker uses a mount to access a folder that other users cannot enter. Root
// in a container may not be allowed to create that mount.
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

/// If this process is root but cannot mount, lets other users traverse `folder`, as the worker's error message
/// recommends.
inline void open_if_root_cannot_mount(const std::filesystem::path& folder) {
  if (::geteuid() == 0 && !may_mount())
    std::filesystem::permissions(folder, std::filesystem::perms::others_exec, std::filesystem::perm_options::add);
}

}  // namespace io_real::fetch
