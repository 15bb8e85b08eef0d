#include "core/adoption/undo.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/adoption/findings.hpp"
#include "core/adoption/plan.hpp"
#include "core/adoption/records.hpp"
#include "core/base/check.hpp"
#include "core/client/network/cni.hpp"

namespace core::adoption {
namespace {

const NomadTask* nomad_task_of(const Machine& machine, const world::TaskKey& key) {
  const auto alloc = machine.nomad.allocs.find(key.alloc_id);
  if (alloc == machine.nomad.allocs.end()) return nullptr;
  const auto task = alloc->second.tasks.find(key.task);
  return task == alloc->second.tasks.end() ? nullptr : &task->second;
}

// An external driver's task is no child of our supervisor, but it is usually in the cgroup that the agent has made.
Selection processes_of_plugin_task(const std::string& alloc_id, const std::string& task) {
  return {.cgroup = alloc_id + '.' + task};
}

StopTasks stops_of_own_tasks(const Machine& machine, const OwnState& own) {
  StopTasks out;
  for (const auto& [id, stored] : own.stored.tasks) {
    const model::Allocation& alloc = own.stored.allocs.at(id).alloc;
    const model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
    for (const auto& [name, task] : stored.tasks) {
      const model::Task* const spec = group == nullptr ? nullptr : group->find_task(name);
      const NomadTask* const nomad = nomad_task_of(machine, {id, name});
      if (spec == nullptr) continue;
      Selection processes;
      if (!task.handle.plugin_state.empty())
        processes = processes_of_plugin_task(id, name);
      else if (const auto supervised = own.supervised.find({id, name}); supervised != own.supervised.end())
        processes = supervised->second;
      else if (nomad == nullptr || nomad->handle.container != task.handle.container)
        processes.cgroup = task.handle.container;
      if (!selected(machine.processes, processes).empty())
        out.tasks.push_back(stop_of(machine, id, *spec, std::move(processes)));
    }
  }
  return out;
}

void plan_network(const Machine& machine, const std::string& id, const client::StoredNetwork& network,
                  std::vector<Step>& out) {
  const auto nomad = machine.nomad.allocs.find(id);
  const auto made = nomad == machine.nomad.allocs.end() ? std::nullopt : network_of(machine, nomad->second);
  if (made && made->path == network.path && made->result == network.result) {
    out.emplace_back(OwnNamespace{id, false});
    return;
  }
  RemoveNetwork removal{id, {}};
  const client::CniNetwork config = client::parse_cni_network(network.config).value_or(client::CniNetwork{});
  for (std::size_t plugin = config.plugins.size(); plugin-- > 0;)
    removal.plugins.push_back(client::cni_call(client::CniCommand::del, config, plugin,
                                               {id, network.path, {}, {}, network.result}, config.type(plugin),
                                               machine.client->cni_path));
  out.emplace_back(std::move(removal));
}

std::vector<std::string> warnings_of_undo(const Machine& machine, const OwnState& own) {
  std::vector<std::string> out;
  for (const auto& [id, alloc] : machine.nomad.allocs) {
    if (alloc.has_ended() || machine.contents.marker->stage != Stage::done) continue;
    const auto stored = own.stored.tasks.find(id);
    const auto is_dead = [](const auto& task) { return task.second.state.state == model::TaskRunState::dead; };
    if (stored == own.stored.tasks.end() || std::ranges::all_of(stored->second.tasks, is_dead))
      out.push_back(
          fmt::format("Allocation {} has ended since the adoption. Nomad will run it again unless its job is "
                      "stopped there",
                      label_of(id, alloc.alloc.name)));
  }
  for (const auto& [id, stored] : own.stored.allocs)
    if (!machine.nomad.allocs.contains(id) && machine.present.contains(machine.folders.alloc + '/' + id))
      out.push_back(fmt::format("Allocation {} is unknown to Nomad and ends here. Its data stays in {}/{}",
                                label_of(id, stored.alloc.name), machine.folders.alloc, id));
  for (const auto& [id, stored] : own.stored.tasks)
    for (const auto& [name, task] : stored.tasks)
      if (task.run != client::StoredRun::none && !task.handle.plugin_state.empty() &&
          selected(machine.processes, processes_of_plugin_task(id, name)).empty())
        out.push_back(
            fmt::format("Task {} of {} has an external driver and no process in its cgroup, so it is not stopped. If "
                        "it still runs, "
                        "stop it before you start Nomad",
                        name, label_of(id, own.stored.allocs.at(id).alloc.name)));
  return out;
}

}  // namespace

Undoing plan_undo(const Machine& machine, const OwnState& own) {
  check(machine.contents.marker.has_value(), "only an adoption that has begun is undone");
  const Folders& folders = machine.folders;
  const std::string marker = folders.data + '/' + marker_file;
  std::vector<Step> out;
  out.emplace_back(WriteFile{marker, format_marker({Stage::undoing, machine.contents.marker->state_hash})});
  if (machine.client) {
    if (StopTasks stops = stops_of_own_tasks(machine, own); !stops.tasks.empty()) out.emplace_back(std::move(stops));
    for (const auto& [key, processes] : own.supervised) out.emplace_back(ForgetOwnTask{key});
    if (!own.collectors.empty()) out.emplace_back(EndHelpers{"log collector", own.collectors});
    for (const auto& [id, stored] : own.stored.tasks)
      if (stored.network) plan_network(machine, id, *stored.network, out);
    out.emplace_back(RemovePath{folders.state + "/tasks"});
    for (std::string& path : own_files(folders, own.alloc_ids)) out.emplace_back(RemovePath{std::move(path)});
  }
  // Our server's log is kept, because it may have the only copy of changes in the new cluster.
  if (machine.is_server && machine.has_server_folder && !machine.contents.has_nomad_server)
    out.emplace_back(MoveFolder{folders.server(), folders.data + "/server.undone"});
  if (machine.has_nomad_server_aside && !machine.contents.has_nomad_server)
    out.emplace_back(MoveFolder{folders.nomad_server(), folders.server()});
  if (machine.contents.is_state_aside) {
    out.emplace_back(RemovePath{folders.state_db()});
    out.emplace_back(MoveFolder{folders.state_db_aside(), folders.state_db()});
  }
  out.emplace_back(RemovePath{marker});
  return {std::move(out), warnings_of_undo(machine, own)};
}

}  // namespace core::adoption
