#include "core/adoption/plan.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/adoption/records.hpp"

namespace core::adoption {
namespace {

constexpr Duration usual_kill_timeout = 5s;
constexpr Duration longest_log_delay = 30s;  // from a container's output to Nomad's log file

template <class Visit>
void for_each_task(const Machine& machine, Visit visit) {
  for (const auto& [id, alloc] : machine.nomad.allocs)
    for (const model::Task& task : alloc.group().tasks) visit(alloc, task, world::TaskKey{id, task.name});
}

std::vector<ProcessId> helpers_for(const Machine& machine, std::string_view kind, const world::TaskKey& key) {
  return helpers_of(machine.processes, kind, machine.folders.alloc, key,
                    machine.nomad.allocs.at(key.alloc_id).tasks.at(key.task));
}

// Such a container loses its output whenever its pipe has no reader, so our collector ends its logmon.
bool keeps_logmon(const Machine& machine, const NomadAlloc& alloc, const model::Task& task) {
  return fate_of(machine, alloc, task) == Fate::keeps_running && alloc.tasks.at(task.name).logs_to_pipe;
}

void plan_state_guard(const Machine& machine, std::vector<Step>& out) {
  const Folders& folders = machine.folders;
  if (!machine.contents.state_hash) return;
  if (!machine.contents.is_state_aside) {
    out.emplace_back(RemovePath{folders.state_db_aside()});
    out.emplace_back(MoveFolder{folders.state_db(), folders.state_db_aside()});
  }
  out.emplace_back(WriteFile{folders.state_db(), std::string(guard_text)});
}

void plan_server(const Machine& machine, bool seeds, std::vector<Step>& out) {
  if (machine.contents.has_nomad_server)
    out.emplace_back(MoveFolder{machine.folders.server(), machine.folders.nomad_server()});
  else if (machine.contents.marker && machine.has_nomad_server_aside && machine.has_server_folder)
    out.emplace_back(RemovePath{machine.folders.server()});  // the seed of an interrupted run, which no agent has used
  if (seeds) out.emplace_back(SeedServer{});
  // Nomad's server needs a directory of this name before it opens its Raft log.
  if (machine.is_server) out.emplace_back(WriteFile{machine.folders.server() + "/keystore", std::string(guard_text)});
}

void plan_records(const Machine& machine, const ClusterView& cluster, std::vector<Step>& out) {
  for (WriteFile& file : record_files(machine, cluster)) out.emplace_back(std::move(file));
  for (const auto& [id, alloc] : machine.nomad.allocs)
    for (WriteFile& lease : moved_leases(machine, alloc)) out.emplace_back(std::move(lease));
  for (const auto& [id, alloc] : machine.nomad.allocs)
    if (const auto network = network_of(machine, alloc); network && network->path.ends_with("/netns/" + id))
      out.emplace_back(OwnNamespace{id});
  for_each_task(machine, [&](const NomadAlloc& alloc, const model::Task& task, const world::TaskKey& key) {
    const Fate fate = fate_of(machine, alloc, task);
    if (fate == Fate::has_exited) out.emplace_back(RecordExit{key, *machine.exits.at(key)});
    if (fate != Fate::keeps_running) return;
    HandOverLogs logs{key, alloc.tasks.at(task.name).handle.container, machine.now + -longest_log_delay, std::nullopt};
    if (keeps_logmon(machine, alloc, task)) {
      const std::vector<ProcessId> readers = helpers_for(machine, logmon, key);
      logs.pipe = readers.empty() ? ProcessId{} : readers.front();
    }
    out.emplace_back(std::move(logs));
  });
}

// Tasks end before their executors, and all writers before logmon, so that no output is lost.
void plan_stops(const Machine& machine, std::vector<Step>& out) {
  StopTasks stops;
  for_each_task(machine, [&](const NomadAlloc& alloc, const model::Task& task, const world::TaskKey& key) {
    if (is_container(task)) return;
    Selection processes = selection_of(machine.processes, machine.folders.alloc, key, alloc.tasks.at(task.name));
    if (!selected(machine.processes, processes).empty())
      stops.tasks.push_back(stop_of(machine, key.alloc_id, task, std::move(processes)));
  });
  if (!stops.tasks.empty()) out.emplace_back(std::move(stops));
  for (const std::string_view kind : {executor, docker_logger, logmon}) {
    EndHelpers helpers{std::string(kind), {}};
    for_each_task(machine, [&](const NomadAlloc& alloc, const model::Task& task, const world::TaskKey& key) {
      if (kind == logmon && keeps_logmon(machine, alloc, task)) return;
      for (const ProcessId& helper : helpers_for(machine, kind, key)) helpers.processes.push_back(helper);
    });
    if (!helpers.processes.empty()) out.emplace_back(std::move(helpers));
  }
  for_each_task(machine, [&](const NomadAlloc&, const model::Task& task, const world::TaskKey& key) {
    if (!is_container(task)) out.emplace_back(ReleaseTask{key});
  });
}

std::string key_text(const world::TaskKey& key) { return fmt::format("task {} of {}", key.task, key.alloc_id); }

std::string step_text(const WriteFile& step) { return "Write " + step.path; }
std::string step_text(const RemovePath& step) { return "Remove " + step.path; }
std::string step_text(const MoveFolder& step) { return fmt::format("Move {} to {}", step.from, step.to); }
std::string step_text(const SeedServer&) { return "Import the snapshot into the new server"; }
std::string step_text(const RecordExit& step) { return "Record the exit of " + key_text(step.key); }
std::string step_text(const HandOverLogs& step) { return "Take over the logs of " + key_text(step.key); }
std::string step_text(const OwnNamespace& step) {
  return fmt::format("{} the network namespace of {}", step.is_owned ? "Take over" : "Give back", step.alloc_id);
}
std::string step_text(const StopTasks& step) { return fmt::format("Stop tasks ({})", step.tasks.size()); }
std::string step_text(const EndHelpers& step) {
  return fmt::format("End the {} processes ({})", step.kind, step.processes.size());
}
std::string step_text(const ReleaseTask& step) { return "Clean up after " + key_text(step.key); }
std::string step_text(const ForgetOwnTask& step) { return "Clean up after " + key_text(step.key); }
std::string step_text(const RemoveNetwork& step) { return "Remove the network of " + step.alloc_id; }

}  // namespace

bool is_recorded(const Machine& machine) {
  return machine.contents.marker && machine.contents.marker->stage != Stage::recording;
}

std::vector<Step> plan_adoption(const Machine& machine, const ClusterView& cluster, bool seeds) {
  std::vector<Step> out;
  if (machine.contents.marker && machine.contents.marker->stage == Stage::done) return out;
  const auto mark = [&](Stage stage) {
    out.emplace_back(WriteFile{machine.folders.data + '/' + marker_file,
                               format_marker({stage, machine.contents.state_hash.value_or(0)})});
  };
  // Once a task has been signalled, its exit says nothing about its work. So the records are never written again.
  if (!is_recorded(machine)) {
    mark(Stage::recording);
    plan_state_guard(machine, out);
    plan_server(machine, seeds, out);
    if (machine.client && machine.contents.state_hash) plan_records(machine, cluster, out);
    mark(Stage::stopping);
  }
  plan_stops(machine, out);
  mark(Stage::done);
  return out;
}

StopTasks::Task stop_of(const Machine& machine, const std::string& alloc_id, const model::Task& task,
                        Selection processes) {
  std::string signal = task.kill_signal;
  if (signal.empty()) signal = is_container(task) ? "SIGTERM" : "SIGINT";
  if (!signal.starts_with("SIG")) signal = "SIG" + signal;
  const Duration timeout = std::min(task.kill_timeout.value_or(usual_kill_timeout), machine.client->max_kill_timeout);
  return {{alloc_id, task.name}, std::move(processes), std::move(signal), std::max(timeout, Duration{})};
}

std::string text_of(const Step& step) {
  return std::visit([](const auto& one) { return step_text(one); }, step);
}

}  // namespace core::adoption
