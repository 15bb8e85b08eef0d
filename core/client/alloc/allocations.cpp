#include "core/client/alloc/allocations.hpp"

#include <algorithm>

#include "core/model/volume_use.hpp"

namespace core::client {
namespace {

bool share_a_port(const model::Allocation& one, const model::Allocation& other) {
  for (const model::AllocatedPort& port : one.allocated_resources.shared.ports)
    for (const model::AllocatedPort& taken : other.allocated_resources.shared.ports)
      if (port.value == taken.value && port.host_ip == taken.host_ip) return true;
  return false;
}

}  // namespace

Allocations::Allocations(const Config& config, Calls& calls, const Store& store, const LocalNode& node,
                         Queries& queries, Drivers& drivers, CniHost& cni, const ConsulLink& consul, Volumes& volumes)
    : facilities_{config,
                  calls,
                  store,
                  node,
                  queries.catalogue(),
                  drivers,
                  cni,
                  consul,
                  volumes,
                  step_counts_,
                  host_env_,
                  [this](const std::string& id) {
                    return is_closed_ || find(id) == nullptr || find(id)->alloc().terminal();
                  }},
      calls_(calls) {}

AllocRunner* Allocations::find(const std::string& id) const {
  const auto found = runners_.find(id);
  return found == runners_.end() ? nullptr : found->second.get();
}

std::string Allocations::driver_of(const world::TaskKey& key) const {
  const AllocRunner* const runner = find(key.alloc_id);
  if (runner == nullptr) return {};
  const auto task = runner->tasks().all().find(key.task);
  return task == runner->tasks().all().end() ? "" : task->second.spec().driver;
}

bool Allocations::have_all_ended() const {
  return std::ranges::all_of(runners_,
                             [](const auto& entry) { return entry.second->ended() && entry.second->durable(); });
}

// ---- coming and going

void Allocations::on(Turn& turn, const ClientStarted& started) {
  for (const auto& [id, stored] : started.stored->allocs) {
    const auto found = started.stored->tasks.find(id);
    StoredTasks tasks = found == started.stored->tasks.end() ? StoredTasks{} : found->second;
    // After a reboot nothing of its network is there.
    if (tasks.network && std::ranges::find(started.network_namespaces, id) == started.network_namespaces.end())
      tasks.network->is_up = false;
    model::Allocation alloc = stored.alloc;
    alloc.task_states.clear();  // as they were when the servers last said something
    runners_.emplace(id, std::make_unique<AllocRunner>(turn, facilities_, std::move(alloc), &tasks));
  }
}

void Allocations::put(Turn& turn, const model::Allocation& alloc) {
  if (AllocRunner* const held = find(alloc.id)) {
    if (alloc.alloc_modify_index == held->alloc().alloc_modify_index) return;
    // The servers may have forgotten what they were told: their state was restored from an older one.
    if (alloc.client_status != held->alloc().client_status) turn.tell(AllocReportLost{alloc.id});
    held->update(turn, alloc);
  } else if (!is_closed_) {
    const auto added =
        runners_.emplace(alloc.id, std::make_unique<AllocRunner>(turn, facilities_, alloc, nullptr)).first;
    release_if_free(turn, *added->second);
  }
}

void Allocations::remove(Turn& turn, const std::string& id) {
  AllocRunner* const runner = find(id);
  if (runner == nullptr) return;
  to_remove_.insert(id);
  runner->destroy(turn);
}

// Its work is the other agent's, too: what runs of it here is there twice.
void Allocations::on(Turn& turn, const NodeIdsInUse&) {
  for (const auto& [id, runner] : runners_) remove(turn, id);
}

void Allocations::close(Turn& turn) {
  is_closed_ = true;
  for (const auto& [id, runner] : runners_) runner->destroy(turn);
}

void Allocations::forget_removed(Turn& turn) {
  std::erase_if(to_remove_, [&](const std::string& id) {
    const AllocRunner& runner = *runners_.at(id);
    // With its end on the disk: a next life must not start tasks whose folder is gone.
    if (!runner.ended() || !runner.durable()) return false;
    turn.log(world::LogLevel::info, "garbage collecting allocation",
             {{"alloc_id", id}, {"reason", "not known to the servers"}});
    // In this order: an agent that dies between the two finds the allocation again, and removes it again.
    turn.out.emplace_back(world::RemoveAllocDir{id});
    const Store& store = facilities_.store;
    if (store.keeps()) store.write(turn, calls_, store.forget_alloc(id), [](Turn&, const std::string&) {});
    runners_.erase(id);
    turn.tell(AllocRemoved{id});
    return true;
  });
}

// Those that it follows; the last has the data. One that was stopped before it began has none, and the one before it is
// meant.
std::vector<std::string> Allocations::predecessors_of(const model::Allocation& alloc) const {
  std::vector<std::string> out;
  for (std::string id = alloc.previous_allocation; !id.empty() && out.size() <= runners_.size();) {
    out.push_back(id);
    const AllocRunner* const found = find(id);
    if (found == nullptr || found->folder().was_made()) break;
    id = found->alloc().previous_allocation;
  }
  return out;
}

// The servers give a port to one allocation at a time, so whoever has it here is about to hear that it shall stop.
void Allocations::release_if_free(Turn& turn, AllocRunner& runner) {
  if (!runner.is_waiting()) return;
  const model::Allocation& alloc = runner.alloc();
  const model::VolumeUses volumes = model::volume_uses(alloc, "host");
  const std::vector<std::string> before = predecessors_of(alloc);
  for (const auto& [id, other] : runners_) {
    if (other.get() == &runner || other->ended()) continue;
    if (std::ranges::find(before, id) != before.end()) return;
    if (other->is_waiting()) continue;
    if (share_a_port(alloc, other->alloc())) return;
    if (!volumes.empty() &&
        model::writers_conflict(facilities_.node.get(), volumes, model::volume_uses(other->alloc(), "host")))
      return;
  }
  runner.release(turn, before.empty() ? Predecessor{} : Predecessor{before.back(), runners_.contains(before.back())});
}

void Allocations::wake(Turn& turn) {
  for (const auto& [id, runner] : runners_)
    if (runner->deadline() <= turn.now.instant) runner->wake(turn);
  for (const auto& [id, runner] : runners_) release_if_free(turn, *runner);
  forget_removed(turn);
  facilities_.volumes.release_mounts([&](const std::string& id) { return find(id) == nullptr || find(id)->ended(); });
}

Instant Allocations::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& [id, runner] : runners_) earliest = std::min(earliest, runner->deadline());
  return earliest;
}

// ---- events for the runners

void Allocations::advance_all(Turn& turn) {
  for (const auto& [id, runner] : runners_) runner->advance(turn);
}

void Allocations::on(Turn& turn, const AllocsListed&) {
  for (const auto& [id, runner] : runners_) runner->servers_contacted(turn);
}

void Allocations::on(Turn& turn, const VolumesChanged& changed) {
  for (const auto& [id, runner] : runners_)
    runner->volumes_changed(turn, changed.host_volumes || changed.csi_mounts_of.contains(id));
}

void Allocations::on(Turn& turn, const AllocProgressed& progressed) {
  if (AllocRunner* const runner = find(progressed.alloc_id)) runner->advance(turn);
}

void Allocations::on(Turn& turn, const TaskDataChanged& changed) {
  if (AllocRunner* const runner = find(changed.key.alloc_id)) runner->task_data_changed(turn, changed.key.task);
}

void Allocations::on(Turn& turn, const TasksTold& request) {
  if (AllocRunner* const runner = find(request.alloc_id)) runner->tell_tasks(turn, request);
}

void Allocations::on(Turn& turn, const world::AllocDirMade& made) {
  if (AllocRunner* const runner = find(made.alloc_id)) runner->folder_made(turn, made.error);
}

void Allocations::on(Turn& turn, const drivers::NetworkHeld& held) {
  if (AllocRunner* const runner = find(held.alloc_id)) runner->network_held(turn, held);
}

void Allocations::tell_task(Turn& turn, const world::TaskKey& key, const TaskRunner::Event& event) {
  if (AllocRunner* const runner = find(key.alloc_id)) runner->task_event(turn, key.task, event);
}

void Allocations::on(Turn& turn, const world::TaskStarted& started) {
  tell_task(turn, started.key, TaskRunner::Started{started.handle});
  for (const std::string& warning : started.warnings) on(turn, drivers::Said{started.key, warning, {}});
}

void Allocations::on(Turn& turn, const world::TaskStartFailed& failed) {
  tell_task(turn, failed.key, TaskRunner::StartFailed{failed.error, failed.recoverable, false});
}

void Allocations::on(Turn& turn, const world::TaskExited& exited) {
  tell_task(turn, exited.key, TaskRunner::Exited{exited.exit_code, exited.signal, exited.oom_killed});
}

void Allocations::on(Turn& turn, const world::TaskLost& lost) {
  tell_task(turn, lost.key, TaskRunner::Lost{lost.error});
}

void Allocations::on(Turn& turn, const drivers::Said& said) {
  tell_task(turn, said.key, TaskRunner::Noted{task_event::driver_message(said.message, said.details)});
}

void Allocations::on(Turn& turn, const drivers::NotStarted& refused) {
  tell_task(turn, refused.key,
            TaskRunner::StartFailed{refused.why.error, refused.why.recoverable, refused.why.invalid});
}

void Allocations::on(Turn& turn, const world::TaskSocketFailed& failed) {
  turn.log(world::LogLevel::warn, "a task has no socket to the API",
           {{"alloc_id", failed.key.alloc_id}, {"task", failed.key.task}, {"error", failed.error}});
}

}  // namespace core::client
