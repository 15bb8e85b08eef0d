// State that an allocation runner shares with its tasks, directory and network.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/client/calls.hpp"
#include "core/client/counts.hpp"
#include "core/client/task/task_env.hpp"

namespace core::client {

class Catalogue;
class CniHost;
class ConsulLink;
class Devices;
class Drivers;
class DynamicUsers;
class LocalNode;
class SharedCores;
class Store;
class Volumes;

/// The client parts that allocations call. One instance is shared by all allocations and outlives them.
struct Facilities {
  const Config& config;
  Calls& calls;
  const Store& store;
  const LocalNode& node;
  Catalogue& catalogue;
  Drivers& drivers;
  CniHost& cni;
  const ConsulLink& consul;
  Volumes& volumes;
  Devices& devices;
  StepCounts& step_counts;
  const std::map<std::string, std::string>& host_env;  // the agent's own environment
  const std::string& boot_id;
  const SharedCores& shared_cores;
  /// True if another allocation's tasks have stopped or are stopping.
  std::function<bool(const std::string& alloc_id)> is_ending;
  DynamicUsers& dynamic_users;
};

/// The allocation from the servers, merged with the client's task states.
struct Placement {
  model::Allocation alloc;
  const model::TaskGroup* group = nullptr;  // within `alloc.job`; null if the job has no such group
};

TaskPlace place_of(const Facilities& facilities, const Placement& placement, const model::Task& task);
/// Returns the user that the task runs as, or "" for the agent's user or the image's default.
std::string user_of(const model::Task& task);
/// The same with the client's external drivers and the task's dynamic user.
std::string user_of(const TaskPlace& place);
/// Sets the owner of any file written for a task. An owner-only file belongs to the task's user, unless the job sets
/// `uid` or `gid`. All other files belong to the agent's user.
void set_owner(world::WriteTaskFile& file, const model::Task& task);
void set_owner(world::WriteTaskFile& file, const TaskPlace& place);
/// The `selinux_label` of each `volume_mount` that has one, by its destination.
std::map<std::string, std::string> selinux_labels_of(const model::Task& task, const TaskEnv& env);
/// Returns a label for messages: `task "web" of allocation 5f1c...`.
std::string task_label(const world::TaskKey& key);

}  // namespace core::client
