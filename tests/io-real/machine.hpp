// Detects machine features for tests that must skip without them. It does not use the code under test, so a bug there
// cannot cause a skip. tests/allowed_skips.toml checks the same features.
#pragma once

#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fstream>
#include <string>

namespace tests {

inline bool has_ipv6_loopback() {
  std::ifstream addresses("/proc/net/if_inet6");
  for (std::string word; addresses >> word;)
    if (word == "00000000000000000000000000000001") return true;
  return false;
}

/// Returns whether this process can create namespaces and mount in them. Ordinary users and root in an unprivileged
/// container cannot.
inline bool can_mount_in_namespaces() {
  const pid_t child = ::fork();
  if (child == 0) {
    const bool can = ::unshare(CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID) == 0 &&
                     ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
    ::_exit(can ? 0 : 1);
  }
  int status = -1;
  return child > 0 && ::waitpid(child, &status, 0) == child && status == 0;
}

/// Returns whether a cgroup hierarchy is writable. `hierarchy` is a subdirectory of /sys/fs/cgroup, or "." for
/// /sys/fs/cgroup itself.
inline bool can_write_cgroups(const std::string& hierarchy) {
  return ::access(("/sys/fs/cgroup/" + hierarchy + "/cgroup.procs").c_str(), W_OK) == 0;
}

inline bool can_write_cgroups() {
  return can_write_cgroups(".") || can_write_cgroups("unified") || can_write_cgroups("freezer");
}

/// Returns true if the controller is available in cgroup v2, or has a writable cgroup v1 hierarchy.
inline bool has_cgroup_controller(const std::string& name) {
  std::ifstream controllers("/sys/fs/cgroup/cgroup.controllers");
  for (std::string word; controllers >> word;)
    if (word == name) return true;
  return can_write_cgroups(name);
}

}  // namespace tests
