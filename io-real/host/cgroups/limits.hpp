// Translates a task's resource limits to cgroup settings. Depending on the host, a controller is in its own v1
// hierarchy, in the v2 hierarchy, or unavailable.
#pragma once

#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/function_ref.hpp"
#include "core/world/host.hpp"
#include "io-real/host/cgroups/cgroup.hpp"

namespace io_real::host {

/// A value to write to a cgroup file.
struct GroupSetting {
  std::string file;      // the file name, such as "memory.max"
  std::string value;     // if empty, the parent cgroup's value is used
  std::string enforces;  // the limit to name in a warning if the write fails, such as "memory limit"; may be empty
};

/// A cgroup that is set up to enforce limits, in addition to the cgroup used to kill the task.
struct ControlGroup {
  std::string folder;
  std::vector<GroupSetting> settings;
  bool shared = false;  // an ancestor cgroup: the task does not join it, and it is not removed
};

/// Returns the cgroups that enforce a task's limits, parents first. If the v1 devices controller exists, an isolated
/// task is also restricted to safe devices.
std::vector<ControlGroup> limit_groups(const CgroupMounts& mounts, const std::string& parent,
                                       const core::world::TaskKey& key, const core::world::TaskLimits& limits,
                                       bool isolated);

/// Lets the task use one more device, if `groups` restrict its devices. `rule` is as in "c 195:0 rw".
void allow_device(std::vector<ControlGroup>& groups, const std::string& rule);

/// Returns the cgroups that an external driver expects for a task, parents first. Only the cores are set. The first
/// group that is not shared can kill the task, and the last is the one to tell the plugin. With cgroup v1, plugins
/// derive the other paths themselves, so `parent` is not used.
std::vector<ControlGroup> plugin_task_groups(const CgroupMounts& mounts, const std::string& parent,
                                             const core::world::TaskKey& key, const core::world::TaskLimits& limits);

/// Creates the cgroups, writes their settings and adds the process. Returns warnings for limits that could not be
/// applied.
std::vector<std::string> enter_limit_groups(const std::vector<ControlGroup>& groups, pid_t pid);
/// Like enter_limit_groups, but calls `join` to add the processes. `join` must set errno on failure.
std::vector<std::string> apply_limit_groups(const std::vector<ControlGroup>& groups,
                                            core::base::FunctionRef<bool(const std::string& folder)> join);

BOOST_DESCRIBE_STRUCT(GroupSetting, (), (file, value, enforces))
BOOST_DESCRIBE_STRUCT(ControlGroup, (), (folder, settings, shared))

}  // namespace io_real::host
