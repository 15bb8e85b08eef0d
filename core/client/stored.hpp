// What the client keeps on its disk (client-internals.md §16), in messages of proto/client.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/model/allocation.hpp"
#include "core/model/volume.hpp"
#include "core/world/host.hpp"

namespace core::client {

/// What may be going on on the host under the task's name.
enum class StoredRun {
  none,      // nothing: not started yet, between two runs, or dead
  starting,  // perhaps a process: its start was about to be asked for
  running,   // a process, which `handle` finds
};
BOOST_DESCRIBE_ENUM(StoredRun, none, starting, running)

/// A restart that was ordered, and whose process has not ended yet: how the task goes on then.
enum class StoredRestart { none, at_once, by_policy, in_turn };
BOOST_DESCRIBE_ENUM(StoredRestart, none, at_once, by_policy, in_turn)

struct StoredTask {
  model::TaskState state;
  StoredRun run = StoredRun::none;
  world::TaskHandle handle;
  std::int32_t restart_count = 0;
  WallTime restart_interval_start;
  std::vector<std::string> steps;  // what need not be done again: Preparation::stored()
  StoredRestart restart = StoredRestart::none;
  bool restarts_with_group = false;
};
BOOST_DESCRIBE_STRUCT(StoredTask, (),
                      (state, run, handle, restart_count, restart_interval_start, steps, restart, restarts_with_group))

/// The allocation's own network: there is one, or there may be parts of one.
struct StoredNetwork {
  std::string config;  // the CNI network that it is made by; empty: no plugins
  std::string path;    // of its namespace
  std::string result;  // of the last plugin
  bool is_up = false;  // it is whole
};
BOOST_DESCRIBE_STRUCT(StoredNetwork, (), (config, path, result, is_up))

/// File "tasks-<alloc id>": changes often.
struct StoredTasks {
  bool dir_made = false;
  std::map<std::string, StoredTask> tasks;
  std::optional<StoredNetwork> network;
  std::string boot_id{};  // of the machine, when the folder was last known to be whole; empty: not known
  std::vector<model::UnhealthyCheck> unhealthy_checks{};
  bool awaits_checks = false;  // the allocation does not serve, so a check without a result is pending
  bool ran_too_long = false;   // `max_run_duration` has ended the allocation, or is ending it
};
BOOST_DESCRIBE_STRUCT(StoredTasks, (),
                      (dir_made, tasks, network, boot_id, unhealthy_checks, awaits_checks, ran_too_long))
inline bool is_of_earlier_boot(const StoredTasks& stored, const std::string& boot_id) {
  return !stored.boot_id.empty() && stored.boot_id != boot_id;
}

/// File "alloc-<alloc id>": changes when the servers change it.
struct StoredAlloc {
  model::Allocation alloc;
};
BOOST_DESCRIBE_STRUCT(StoredAlloc, (), (alloc))

/// File "node-meta": what operators have changed of the node's metadata.
struct StoredMetadata {
  std::map<std::string, std::string> values;
  std::vector<std::string> removed;  // keys of the configuration
};
BOOST_DESCRIBE_STRUCT(StoredMetadata, (), (values, removed))

/// A CSI volume that may be staged or published for an allocation. Secrets are not kept.
struct StoredMount {
  std::string alloc_id;
  std::string namespace_;
  std::string volume_id;
  std::string remote_id;
  std::string plugin_id;
  std::string usage;  // "rw-file-system-single-node-writer": mounts with the same usage share a staging path
};
BOOST_DESCRIBE_STRUCT(StoredMount, (), (alloc_id, namespace_, volume_id, remote_id, plugin_id, usage))

/// File "volumes".
struct StoredVolumes {
  std::vector<model::DynamicHostVolume> host_volumes;
  std::vector<StoredMount> mounts;
};
BOOST_DESCRIBE_STRUCT(StoredVolumes, (), (host_volumes, mounts))

}  // namespace core::client
