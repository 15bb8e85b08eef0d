#include "core/adoption/findings.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/adoption/records.hpp"
#include "core/client/network/cni.hpp"
#include "core/client/network/names.hpp"
#include "core/client/task/restart_policy.hpp"
#include "core/client/volumes/host_plugin.hpp"
#include "core/drivers/driver.hpp"
#include "core/migration/adoptable.hpp"
#include "core/migration/cloud_needs.hpp"
#include "core/migration/releases.hpp"

namespace core::adoption {
namespace {

constexpr std::uint64_t spare_disk_bytes = std::uint64_t{16} << 20;
constexpr std::uint64_t disk_bytes_per_alloc = std::uint64_t{256} << 10;

bool runs_to_completion(const model::Job& job, const model::Task& task) {
  return !client::restarts_on_success(job.type, task);
}

// A task of an external driver is restarted. That is safe only if the adoption can find its processes to stop them.
void check_external_task(const Machine& machine, const NomadAlloc& alloc, const model::Task& task,
                         const std::string& who, Findings& out) {
  if (machine.client->external.programs.empty())
    out.blockers.push_back(fmt::format(
        "{} uses the external driver {}, but the configuration has no plugin block for it", who, task.driver));
  if (fate_of(machine, alloc, task) != Fate::restarts || machine.has_rebooted) return;
  const Selection processes =
      selection_of(machine.processes, machine.folders.alloc, {alloc.alloc.id, task.name}, alloc.tasks.at(task.name));
  if (processes.parents.empty() && selected(machine.processes, processes).empty())
    out.blockers.push_back(
        fmt::format("{} has no process under an executor or in its cgroup, so only the driver {} can stop it. Start "
                    "Nomad again, and stop the allocation or drain the node",
                    who, task.driver));
}

void check_task(const Machine& machine, const NomadAlloc& alloc, const model::Task& task, Findings& out) {
  const std::string who = fmt::format("Task {} of {}", task.name, label_of(alloc.alloc.id, alloc.alloc.name));
  const NomadTask& nomad = alloc.tasks.at(task.name);
  const Fate fate = fate_of(machine, alloc, task);
  if (fate == Fate::has_ended) return;
  const std::string folder = machine.folders.alloc + '/' + alloc.alloc.id;
  if (fate != Fate::not_started && !machine.present.contains(folder))
    out.blockers.push_back(
        fmt::format("{} runs in {}, but {} does not exist. Use Nomad's alloc_dir", who, nomad.alloc_dir, folder));
  if (task.driver == "podman" && !machine.client->plugins.contains("nomad-driver-podman"))
    out.blockers.push_back(who + " needs the block plugin \"nomad-driver-podman\" in the configuration");
  if (drivers::find_row(task.driver) == nullptr) check_external_task(machine, alloc, task, who, out);
  if (fate == Fate::keeps_running && task.vault && !machine.has_rebooted &&
      !machine.vault_tokens.contains({alloc.alloc.id, task.name}))
    out.warnings.push_back(who + " has no Vault token in its directory, so none is renewed until it restarts");
  if (fate != Fate::restarts || !runs_to_completion(*alloc.alloc.job, task)) return;
  if (const auto exit = machine.exits.find({alloc.alloc.id, task.name}); exit != machine.exits.end())
    out.blockers.push_back(
        fmt::format("{} has exited, but its executor did not tell how: {}. Start Nomad again, so that it records the "
                    "result",
                    who, exit->second.error()));
  else
    out.warnings.push_back(who + " has not finished and will start over. To avoid that, adopt the machine later");
}

void check_alloc(const Machine& machine, const NomadAlloc& alloc, Findings& out) {
  const std::string who = "Allocation " + label_of(alloc.alloc.id, alloc.alloc.name);
  for (const std::string& obstacle : migration::obstacles_to_adoption(alloc.group()))
    out.blockers.push_back(fmt::format("{} {}. Drain the node", who, obstacle));
  const auto network = network_of(machine, alloc);
  const bool has_running_container = std::ranges::any_of(alloc.group().tasks, [&](const model::Task& task) {
    return fate_of(machine, alloc, task) == Fate::keeps_running;
  });
  if (network && !network->is_up && has_running_container && !machine.has_rebooted)
    out.warnings.push_back(who + " has lost its network namespace. Its containers restart in a new one");
  if (network && network->is_up && network->config.empty() && client::own_network(alloc.group())->mode != "none")
    out.warnings.push_back(who + " has no entry in /var/lib/cni/results, so its address is not released when it ends");
  for (const model::Task& task : alloc.group().tasks) check_task(machine, alloc, task, out);
}

// Without its attributes, the node would lose its system jobs, and templates would be rendered with empty values.
void check_cloud_setting(const Machine& machine, const std::string& cloud, Findings& out) {
  if (cloud.empty() || machine.client->instance.cloud == cloud) return;
  const std::string remedy = fmt::format("Set cloud = \"{}\" in the client block", cloud);
  for (const auto& [id, alloc] : machine.nomad.allocs)
    if (!alloc.has_ended() && migration::clouds_read_by(*alloc.alloc.job).contains(cloud))
      return out.blockers.push_back(fmt::format("Allocation {} uses the node's platform.{}.* attributes. {}",
                                                label_of(id, alloc.alloc.name), cloud, remedy));
  out.warnings.push_back(fmt::format(
      "The node will lose its platform.{}.* attributes and instance credentials. {} to keep them", cloud, remedy));
}

}  // namespace

std::string label_of(const std::string& alloc_id, const std::string& name) {
  return fmt::format("{} ({})", name, alloc_id.substr(0, 8));
}

void check_folders(const Machine& machine, Findings& out) {
  const Contents& contents = machine.contents;
  const Folders& folders = machine.folders;
  if (contents.has_nomad_run_since() || (contents.marker && contents.marker->stage == Stage::undoing))
    return out.blockers.push_back(refusal_to_start(contents, folders.data, folders.state));
  if (!contents.marker && !contents.has_nomad_client && !contents.has_nomad_server)
    return out.blockers.push_back(fmt::format(
        "{} has no state of HashiCorp's Nomad to adopt. Name Nomad's configuration with -config", folders.data));
  if (contents.has_nomad_server && machine.has_nomad_server_aside)
    out.blockers.push_back(folders.nomad_server() + " already exists. Move it away");
  if (contents.state_hash && !machine.client && !machine.nomad.allocs.empty())
    out.blockers.push_back(folders.state + "/state.db has allocations, but the configuration enables no client");
  const std::uint64_t needed = spare_disk_bytes + disk_bytes_per_alloc * machine.nomad.allocs.size();
  if (machine.free_bytes < needed)
    out.blockers.push_back(fmt::format("{} has {} MiB free, and needs {} MiB", folders.data, machine.free_bytes >> 20,
                                       (needed >> 20) + 1));
}

void check_client(const Machine& machine, Findings& out) {
  if (machine.node_id.empty() || machine.secret_id.empty())
    out.blockers.push_back(machine.folders.state + " lacks client-id or secret-id");
  for (const auto& [id, alloc] : machine.nomad.allocs)
    if (!alloc.has_ended()) check_alloc(machine, alloc, out);
  for (const model::DynamicHostVolume& volume : machine.nomad.host_volumes) {
    const std::string here = machine.client->volumes.host_volumes_dir + '/' + volume.id;
    if (volume.plugin_id == client::mkdir_plugin && !machine.present.contains(here))
      out.blockers.push_back(fmt::format("Host volume {} is at {}, but {} does not exist. Use Nomad's host_volumes_dir",
                                         volume.name, volume.host_path, here));
  }
}

void check_cluster(const Machine& machine, const ClusterView& cluster, Findings& out) {
  if (!cluster.knows_node)
    return out.blockers.push_back(
        fmt::format("The new cluster does not know node {}. Import a snapshot that has it", machine.node_id));
  if (!cluster.secret_id.empty() && cluster.secret_id != machine.secret_id)
    out.blockers.push_back(fmt::format("The new cluster knows node {} by another secret", machine.node_id));
  if (std::string why = migration::refusal_of_release(cluster.nomad_version);
      !cluster.nomad_version.empty() && !why.empty())
    out.blockers.push_back(std::move(why));
  if (std::string why = migration::warning_of_release(cluster.nomad_version); !why.empty())
    out.warnings.push_back(std::move(why));
  check_cloud_setting(machine, cluster.cloud, out);
  if (cluster.may_schedule)
    out.warnings.emplace_back(
        "The old cluster was not paused, so it will replace this node's allocations while they run here. Take the "
        "snapshot with \"nomad operator migrate prepare\"");
  for (const auto& [id, alloc] : machine.nomad.allocs) {
    const std::string who = "Allocation " + label_of(id, alloc.alloc.name);
    const auto known = cluster.allocs.find(id);
    const bool is_expected = known != cluster.allocs.end() && known->second.is_live;
    if (alloc.alloc.server_terminal()) {
      if (is_expected) out.changes.push_back(who + " was stopped after the snapshot. The new cluster will replace it");
    } else if (alloc.has_ended()) {
      continue;
    } else if (!is_expected) {
      out.changes.push_back(who + " runs here, but not in the new cluster, which will stop it and remove its data");
    } else if (known->second.job_version != alloc.alloc.job->version) {
      out.changes.push_back(fmt::format("{} has job version {} here, and gets version {} from the new cluster", who,
                                        alloc.alloc.job->version, known->second.job_version));
    }
  }
  for (const auto& [id, known] : cluster.allocs)
    if (known.is_live && !machine.nomad.allocs.contains(id))
      out.warnings.push_back(fmt::format(
          "Allocation {} {}", label_of(id, known.name),
          known.has_started ? "has ended and been removed since the snapshot. It will be reported as complete"
                            : "was pending in the snapshot and is unknown here. It will be started"));
}

}  // namespace core::adoption
