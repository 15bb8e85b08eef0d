#include "core/client/alloc/allocations.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/client/node/drivers.hpp"
#include "core/client/servers/alloc_report.hpp"
#include "core/model/capacity.hpp"
#include "core/model/device_use.hpp"
#include "core/model/host_ports.hpp"
#include "core/model/volume_use.hpp"

namespace core::client {
namespace {

bool share_a_port(const model::Allocation& one, const model::Allocation& other) {
  const std::vector<model::HostPort> wanted = model::host_ports_of(one.allocated_resources);
  if (wanted.empty()) return false;
  for (const model::HostPort& held : model::host_ports_of(other.allocated_resources))
    for (const model::HostPort& port : wanted)
      if (model::collide(port, held)) return true;
  return false;
}

bool share_a_core(const model::Allocation& one, const model::Allocation& other) {
  for (const auto& [name, task] : one.allocated_resources.tasks)
    for (const std::uint16_t core : task.cpu.reserved_cores)
      for (const auto& [other_name, other_task] : other.allocated_resources.tasks)
        if (std::ranges::count(other_task.cpu.reserved_cores, core) != 0) return true;
  return false;
}

}  // namespace

Allocations::Allocations(const Config& config, Calls& calls, const Store& store, const LocalNode& node,
                         Queries& queries, Drivers& drivers, CniHost& cni, const ConsulLink& consul, Volumes& volumes,
                         Devices& devices)
    : dynamic_users_(config.external.dynamic_user_min, config.external.dynamic_user_max),
      facilities_{
          config,
          calls,
          store,
          node,
          queries.catalogue(),
          drivers,
          cni,
          consul,
          volumes,
          devices,
          step_counts_,
          host_env_,
          boot_id_,
          shared_cores_,
          [this](const std::string& id) { return is_closed_ || find(id) == nullptr || find(id)->alloc().terminal(); },
          dynamic_users_},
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

bool Allocations::have_all_ended(bool but_system_jobs) const {
  return std::ranges::all_of(runners_, [&](const auto& entry) {
    const AllocRunner& runner = *entry.second;
    const auto& job = runner.alloc().job;
    if (but_system_jobs && job != nullptr && job->is_system() && !runner.is_told_to_stop()) return true;
    return runner.ended() && runner.durable();
  });
}

// ---- adding and removing allocations

void Allocations::on(Turn&, const HostKnown& known) {
  host_env_ = known.host->environment;
  boot_id_ = known.host->boot_id;
  shared_cores_.set_host(known.host->usable_cores, facilities_.node.get());
}

void Allocations::on(Turn& turn, const ClientStarted& started) {
  for (const auto& [id, stored] : started.stored->allocs) {
    const auto found = started.stored->tasks.find(id);
    StoredTasks tasks = found == started.stored->tasks.end() ? StoredTasks{} : found->second;
    // An allocation network does not survive a reboot.
    if (tasks.network &&
        (is_of_earlier_boot(tasks, boot_id_) || std::ranges::count(started.network_namespaces, id) == 0))
      tasks.network->is_up = false;
    add(id, std::make_unique<AllocRunner>(turn, facilities_, stored.alloc, &tasks));
  }
}

void Allocations::add(const std::string& id, std::unique_ptr<AllocRunner> runner) {
  reindex(*runners_.emplace(id, std::move(runner)).first->second);
}

void Allocations::reindex(AllocRunner& runner) {
  const std::string& id = runner.alloc().id;
  const auto list = [&](std::map<std::string, AllocRunner*>& in, bool belongs) {
    if (belongs)
      in.try_emplace(id, &runner);
    else
      in.erase(id);
  };
  list(active_, !runner.ended() || !runner.durable());
  // A migration from another node pauses between its requests without announcing that, so wake() must look at it, too.
  list(waiting_, runner.is_waiting() || runner.folder().is_migrating());
  deadlines_.set(id, runner.deadline());
  holdings_.update(runner);
}

void Allocations::put(Turn& turn, const model::Allocation& alloc) {
  if (AllocRunner* const held = find(alloc.id)) {
    if (alloc.alloc_modify_index == held->alloc().alloc_modify_index) return;
    // Report the status again if the servers have a different one. They may have lost earlier reports by being restored
    // from an older snapshot.
    if (!has_current_report(alloc, *held)) turn.tell(AllocReportLost{alloc.id});
    held->update(turn, alloc);
  } else if (!is_closed_) {
    add(alloc.id, std::make_unique<AllocRunner>(turn, facilities_, alloc, nullptr));
  }
}

void Allocations::admit(Turn& turn, const wire::rpc::NodeAllocs& list) {
  const auto held_before = std::exchange(held_back_, std::set<std::string>(list.waiting.begin(), list.waiting.end()));
  admitted_.clear();
  for (const auto& [id, runner] : waiting_) {
    if (!runner->is_waiting() || (list.unchanged == 0 && !list.alloc_modify_indexes.contains(id))) continue;
    if (!held_back_.contains(id))
      admitted_.insert(id);
    else if (!held_before.contains(id))
      turn.log(world::LogLevel::info, "waiting for the previous allocation to end on its node",
               {{"alloc_id", id}, {"previous_alloc", runner->alloc().previous_allocation}});
  }
}

void Allocations::remove(Turn& turn, const std::string& id) {
  AllocRunner* const runner = find(id);
  if (runner == nullptr) return;
  to_remove_.insert(id);
  runner->destroy(turn);
}

// Another agent uses this node ID and runs the same allocations, so remove the duplicates here.
void Allocations::on(Turn& turn, const NodeIdsInUse&) {
  for (const auto& [id, runner] : runners_) remove(turn, id);
}

void Allocations::close(Turn& turn) {
  is_closed_ = true;
  for (const auto& [id, runner] : runners_) runner->destroy(turn);
}

void Allocations::forget_removed(Turn& turn) {
  std::erase_if(to_remove_, [&](const std::string& id) {
    AllocRunner& runner = *runners_.at(id);
    // Wait until the terminal state is persisted, so a restarted agent does not start tasks without a directory.
    if (!runner.ended() || !runner.durable()) return false;
    turn.log(world::LogLevel::info, "garbage collecting allocation",
             {{"alloc_id", id}, {"reason", "not known to the servers"}});
    // Remove the directory before the record. If the agent crashes in between, it repeats the removal on restart.
    turn.out.emplace_back(world::RemoveAllocDir{id});
    // The removal has no response, but the host works on an allocation's files in order.
    if (const Store& store = facilities_.store; store.keeps())
      send<world::TaskFileRead>(turn, calls_, world::ReadTaskFile{.key = {id, "alloc"}, .path = "alloc"},
                                "the removal of the directory of allocation " + id,
                                [this, &store, id](Turn& next, const world::TaskFileRead&) {
                                  if (find(id) == nullptr)
                                    store.write(next, calls_, store.forget_alloc(id), [](Turn&, const std::string&) {});
                                });
    reindex(runner);
    deadlines_.erase(id);
    runners_.erase(id);
    turn.tell(AllocRemoved{id});
    return true;
  });
}

// Returns the IDs of the previous allocations, newest first. The last entry is the allocation to inherit data from. The
// search continues past allocations that never had a directory, because they have no data.
std::vector<std::string> Allocations::predecessors_of(const model::Allocation& alloc) const {
  std::vector<std::string> out;
  if (alloc.handover && alloc.handover->overlaps()) return out;
  for (std::string id = alloc.handover ? alloc.handover->from : alloc.previous_allocation;
       !id.empty() && out.size() <= runners_.size();) {
    out.push_back(id);
    const AllocRunner* const found = find(id);
    if (found == nullptr || found->folder().was_made()) break;
    id = found->alloc().handover ? found->alloc().handover->from : found->alloc().previous_allocation;
  }
  return out;
}

// Returns true if `alloc` must wait for stopping allocations to free their resources. Returns false if none is
// stopping, because waiting would not free anything.
bool Allocations::lacks_room(const model::Allocation& alloc) const {
  if (!holdings_.is_any_ending()) return false;
  model::Capacity used = holdings_.used();
  used += model::used_by(alloc.allocated_resources);
  // Ignore disk usage. A terminal allocation keeps its directory, so waiting would not free any disk space.
  used.disk_mb = 0;
  return model::exhausted_dimension(model::capacity_of(facilities_.node.get()), used) != nullptr;
}

// The servers assign a core, a device or an unshared port to one allocation at a time, so an allocation that still
// holds it is about to stop.
bool Allocations::is_blocked(const model::Allocation& alloc, const std::vector<std::string>& predecessors) const {
  for (const std::string& id : predecessors)
    if (const AllocRunner* const other = find(id); other != nullptr && id != alloc.id && !other->ended()) return true;
  for (const std::string& id : alloc.preempted_allocations)
    if (const AllocRunner* const other = find(id); other != nullptr && !other->is_waiting() && !other->ended())
      return true;
  for (const world::TaskKey& key : facilities_.drivers.being_removed())
    if (const AllocRunner* const other = find(key.alloc_id);
        other != nullptr && key.alloc_id != alloc.id &&
        (std::ranges::count(predecessors, key.alloc_id) > 0 ||
         std::ranges::count(alloc.preempted_allocations, key.alloc_id) > 0 ||
         model::share_a_device(alloc.allocated_resources, other->alloc().allocated_resources) ||
         share_a_port(alloc, other->alloc())))
      return true;
  const model::VolumeUses volumes = model::volume_uses(alloc, "host");
  for (const std::string& id : holdings_.rivals_of(alloc)) {
    const AllocRunner& other = *runners_.at(id);
    // Until its end is persisted, a restarted agent could run the other allocation again.
    if (model::share_a_device(alloc.allocated_resources, other.alloc().allocated_resources)) return true;
    if (other.ended()) continue;
    if (share_a_port(alloc, other.alloc()) || share_a_core(alloc, other.alloc())) return true;
    if (!volumes.empty() &&
        model::writers_conflict(facilities_.node.get(), volumes, model::volume_uses(other.alloc(), "host")))
      return true;
  }
  return lacks_room(alloc);
}

// Starts a waiting allocation unless another allocation blocks it.
void Allocations::release_if_free(Turn& turn, AllocRunner& runner) {
  if (!runner.is_waiting() || !admitted_.contains(runner.alloc().id)) return;
  const std::vector<std::string> before = predecessors_of(runner.alloc());
  if (is_blocked(runner.alloc(), before)) return;
  if (before.empty()) return runner.release(turn, {});
  const AllocRunner* const last = find(before.back());
  runner.release(turn, {before.back(), last != nullptr,
                        last != nullptr && last->folder().was_made() && !last->folder().is_present()});
}

void Allocations::wake(Turn& turn) {
  // Each runner is indexed again at once, because the next one must see what it holds now.
  for (const std::string& id : deadlines_.due(turn.now.instant)) {
    AllocRunner& runner = *runners_.at(id);
    if (runner.deadline() <= turn.now.instant) runner.wake(turn);
    reindex(runner);
  }
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    AllocRunner& runner = *(next++)->second;
    const std::string& id = runner.alloc().id;
    release_if_free(turn, runner);
    if (runner.is_waiting() && (admitted_.contains(id) || held_back_.contains(id))) runner.prefetch(turn);
    reindex(runner);
  }
  forget_removed(turn);
  facilities_.volumes.release_mounts([&](const std::string& id) { return find(id) == nullptr || find(id)->ended(); });
}

Instant Allocations::deadline() const { return deadlines_.earliest(); }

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

void Allocations::on(Turn& turn, const NameServerMoved&) {
  for (const auto& [id, runner] : runners_) runner->name_server_moved(turn);
}

void Allocations::on(Turn& turn, const AllocProgressed& progressed) {
  if (AllocRunner* const runner = find(progressed.alloc_id)) runner->advance(turn);
}

void Allocations::on(Turn& turn, const AllocChanged& changed) {
  AllocRunner* const runner = find(changed.alloc_id);
  if (runner == nullptr) return;
  reindex(*runner);
  if (!shared_cores_.update(runner->alloc(), !runner->is_waiting() && !runner->ended())) return;
  for (const auto& [id, other] : active_) other->shared_cores_changed(turn);
}

void Allocations::on(Turn& turn, const TaskDataChanged& changed) {
  if (AllocRunner* const runner = find(changed.key.alloc_id)) runner->task_data_changed(turn, changed.key.task);
}

void Allocations::on(Turn& turn, const TasksTold& request) {
  if (AllocRunner* const runner = find(request.alloc_id)) runner->tell_tasks(turn, request);
}

void Allocations::on(Turn& turn, const world::AllocDirMade& made) {
  if (AllocRunner* const runner = find(made.alloc_id)) runner->folder_made(turn, made);
}

void Allocations::on(Turn& turn, const drivers::NetworkHeld& held) {
  if (AllocRunner* const runner = find(held.alloc_id)) runner->network_held(turn, held);
}

void Allocations::on(Turn& turn, const drivers::Prefetched& result) {
  if (AllocRunner* const runner = find(result.key.alloc_id)) runner->image_prefetched(turn, result);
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
  tell_task(turn, exited.key,
            TaskRunner::Exited{exited.exit_code, exited.signal, exited.oom_killed, exited.interrupted});
}

void Allocations::on(Turn& turn, const world::TaskAdjusted& adjusted) {
  for (const std::string& warning : adjusted.warnings) on(turn, drivers::Said{adjusted.key, warning, {}});
}

void Allocations::on(Turn& turn, const world::TaskLost& lost) {
  tell_task(turn, lost.key, TaskRunner::Lost{lost.error});
}

void Allocations::on(Turn& turn, const drivers::Said& said) {
  tell_task(turn, said.key, TaskRunner::Noted{task_event::driver_message(said.message, said.details)});
}

void Allocations::on(Turn& turn, const drivers::NotStarted& refused) {
  if (refused.why.postponed) return tell_task(turn, refused.key, TaskRunner::Postponed{});
  tell_task(turn, refused.key,
            TaskRunner::StartFailed{refused.why.error, refused.why.recoverable, refused.why.invalid});
}

void Allocations::on(Turn& turn, const world::TaskSocketFailed& failed) {
  turn.log(world::LogLevel::warn, "cannot open a socket for a task",
           {{"alloc_id", failed.key.alloc_id}, {"task", failed.key.task}, {"error", failed.error}});
}

}  // namespace core::client
