// A control group of a task's own, so that all of its processes can be found and killed at once, however they
// detach themselves. Systems differ: cgroup2 (alone, or beside v1) with cgroup.kill, or v1's freezer; where neither
// may be written to, tasks run without.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/world/host.hpp"

namespace io_real::host {

/// Where a hierarchy is mounted; both may be there (the hybrid layout).
struct CgroupMounts {
  std::string unified;                             // cgroup2; "" when not mounted
  std::string freezer;                             // v1; "" when not mounted
  std::map<std::string, std::string> controllers;  // v1's: "memory" -> where
};
CgroupMounts parse_cgroup_mounts(std::string_view mountinfo);
CgroupMounts find_cgroup_mounts();

/// What a task's own group is called, in every hierarchy.
std::string cgroup_name(const core::world::TaskKey& key);

/// The folders a task's group may be made at, best first. `parent` "" means Nomad's own: `nomad.slice`, `nomad`.
std::vector<std::string> cgroup_candidates(const CgroupMounts& mounts, const std::string& parent,
                                           const core::world::TaskKey& key);

/// Makes the first group that can be made and can kill; "" when none can. Then errno is 0 if this host has no groups
/// for the agent, or else an error that may pass.
std::string make_cgroup(const std::vector<std::string>& candidates);

/// Moves a process into the group; 0 is the calling one.
bool join_cgroup(const std::string& folder, pid_t pid = 0);
/// Moves all processes of `others`, a group of another hierarchy, into it.
bool join_cgroup_with_all(const std::string& folder, const std::string& others);

/// The processes in the group and below it, as far as they can be listed. Empty for "".
std::vector<pid_t> cgroup_members(const std::string& folder);

/// Sends SIGKILL to all of the group's processes, leaving none time to fork away. Nothing happens for "".
void kill_cgroup(const std::string& folder);

/// Whether the kernel has killed a process of the group (cgroup2's, or v1's of the memory controller) for want of
/// memory.
bool cgroup_was_oom_killed(const std::string& folder);

/// Removes groups, with those that the task has made in them. What still runs in them is killed.
void remove_cgroups(const std::vector<std::string>& folders);

}  // namespace io_real::host
