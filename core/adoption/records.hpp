// Converts Nomad's records into those of our client, so that the agent restores the tasks as after its own restart.
#pragma once

#include <string>
#include <vector>

#include "core/adoption/machine.hpp"
#include "core/adoption/steps.hpp"
#include "core/client/stored.hpp"

namespace core::adoption {

/// What the adoption does with a task.
enum class Fate {
  keeps_running,  // a container
  restarts,       // a process
  has_exited,     // a process that exited after Nomad stopped; the agent applies its restart policy
  not_started,
  has_ended,
};
bool is_container(const model::Task& task);
Fate fate_of(const Machine& machine, const NomadAlloc& alloc, const model::Task& task);

/// Returns the network that Nomad has made for the allocation, or nullopt if it has none.
std::optional<client::StoredNetwork> network_of(const Machine& machine, const NomadAlloc& alloc);
client::StoredTasks stored_tasks_of(const Machine& machine, const NomadAlloc& alloc);

/// Returns all files of our client. The IDs come last.
std::vector<WriteFile> record_files(const Machine& machine, const ClusterView& cluster);
/// Returns the allocations of which a directory has a record of ours, even a damaged one.
std::vector<std::string> alloc_ids_in(const world::DirectoryRead& records);
/// Returns the paths of the files that our client keeps beside Nomad's, apart from the IDs.
std::vector<std::string> own_files(const Folders& folders, const std::vector<std::string>& alloc_ids);

/// Nomad 1.9.0 to 1.9.3 keep the address leases of `bridge` mode in this folder, one file for each address.
inline constexpr const char* old_lease_folder = "/var/lib/cni/networks/nomad/";
/// Returns the allocation's leases from there, as files in the folder that our agent uses.
std::vector<WriteFile> moved_leases(const Machine& machine, const NomadAlloc& alloc);

}  // namespace core::adoption
