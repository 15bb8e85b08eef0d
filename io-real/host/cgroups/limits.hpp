// What a task may use, as the files of its control groups have it. Systems differ: each controller belongs to a
// hierarchy of its own (v1), to the one of cgroup2, or to none.
#pragma once

#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/function_ref.hpp"
#include "core/world/host.hpp"
#include "io-real/host/cgroups/cgroup.hpp"

namespace io_real::host {

/// What is written into a file of a group.
struct GroupSetting {
  std::string file;      // "memory.max"
  std::string value;     // empty: as the group above has it
  std::string enforces;  // "memory limit": what the task does without when it cannot be written; empty: nothing of note
};

/// A group besides the one that a task is killed by.
struct ControlGroup {
  std::string folder;
  std::vector<GroupSetting> settings;
  bool shared = false;  // a folder above the task's own: the task is not put there, and it stays
};

/// The groups that hold a task to its limits, those above before those in them. An isolated one is also kept from all
/// devices that are not harmless, where v1 has that controller.
std::vector<ControlGroup> limit_groups(const CgroupMounts& mounts, const std::string& parent,
                                       const core::world::TaskKey& key, const core::world::TaskLimits& limits,
                                       bool isolated);

/// Makes the groups, writes their settings and puts the process there. Says what could not be had.
std::vector<std::string> enter_limit_groups(const std::vector<ControlGroup>& groups, pid_t pid);
/// The same, where `join` puts processes into a group, or fails with errno set.
std::vector<std::string> apply_limit_groups(const std::vector<ControlGroup>& groups,
                                            core::base::FunctionRef<bool(const std::string& folder)> join);

BOOST_DESCRIBE_STRUCT(GroupSetting, (), (file, value, enforces))
BOOST_DESCRIBE_STRUCT(ControlGroup, (), (folder, settings, shared))

}  // namespace io_real::host
