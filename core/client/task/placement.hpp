// What an allocation's runner shares with its tasks, its folder and its network.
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
class Drivers;
class LocalNode;
class SharedCores;
class Store;
class Volumes;

/// The parts of the client that allocations call. One for all allocations; it outlives them.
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
  StepCounts& step_counts;
  const std::map<std::string, std::string>& host_env;  // the agent's own environment
  const std::string& boot_id;
  const SharedCores& shared_cores;
  /// Whether another allocation's tasks have ended or are to end.
  std::function<bool(const std::string& alloc_id)> is_ending;
};

/// The allocation as the servers have placed it, with what the client knows better: how its tasks are.
struct Placement {
  model::Allocation alloc;
  const model::TaskGroup* group = nullptr;  // within `alloc.job`; null if the job has no such group
};

TaskPlace place_of(const Facilities& facilities, const Placement& placement, const model::Task& task);
/// The user that the task runs as. Empty: the agent's, or its image's.
std::string user_of(const model::Task& task);
/// One rule for all files that are written for a task. A file that only its owner may read belongs to the task's user,
/// unless the job gives it a `uid` or a `gid`. All others are the agent's.
void set_owner(world::WriteTaskFile& file, const model::Task& task);
/// The `selinux_label` of each `volume_mount` that has one, by its destination.
std::map<std::string, std::string> selinux_labels_of(const model::Task& task, const TaskEnv& env);
/// For operators: `task "web" of allocation 5f1c...`.
std::string task_label(const world::TaskKey& key);

}  // namespace core::client
