// Reads `state.db`, in which a client of HashiCorp's Nomad 1.9 to 2.1 keeps its allocations and tasks.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/stored.hpp"
#include "core/model/allocation.hpp"
#include "core/model/volume.hpp"

namespace core::adoption {

/// What Nomad knows about the last run of a task.
struct NomadTask {
  model::TaskState state;
  world::TaskHandle handle;  // a container with its address, or the `pid` of a process
  std::string alloc_dir;     // the allocation's own directory; empty if the task has never started
  std::string network_namespace;
  std::map<std::string, std::string> env;
  std::int64_t helper_pid = 0;  // of its `executor` or `docker_logger`
  std::string helper_socket;
  std::int64_t logmon_pid = 0;
  bool logs_to_pipe = false;  // Podman writes the container's output to logmon's pipe, and keeps no copy
  bool has_artifacts = false;
  bool has_folder = false;
};

struct NomadAlloc {
  /// The job is in our form. Deployment health and network status are the client's own.
  model::Allocation alloc;
  std::map<std::string, NomadTask> tasks;                                    // one for each task of the group
  std::map<std::string, std::string> consul_tokens;                          // secrets, by Nomad's name for the login
  std::map<std::string, std::map<std::string, WallTime>> identities_expire;  // by task and identity

  const model::TaskGroup& group() const { return *alloc.job->find_group(alloc.task_group); }
  bool has_ended() const;
};

struct NomadClient {
  std::map<std::string, NomadAlloc> allocs;
  client::StoredMetadata metadata;
  std::vector<model::DynamicHostVolume> host_volumes;
};

/// Every allocation in the result has its job and group, and IDs and task names that are safe in paths. An error names
/// the record. Memory use is limited to a multiple of the size of the file.
std::expected<NomadClient, std::string> read_nomad_client(std::string_view state_db);

}  // namespace core::adoption
