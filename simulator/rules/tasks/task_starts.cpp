#include "simulator/rules/tasks/task_starts.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace world = core::world;

using Tasks = std::map<world::TaskKey, io_sim::Host::Task>;

constexpr std::string_view file_prefix = "file ";

bool runs(const Tasks& tasks, const world::TaskKey& key) {
  const auto found = tasks.find(key);
  return found != tasks.end() && !found->second.ended;
}

bool any_runs(const Tasks& tasks, const std::string& alloc_id) {
  return std::ranges::any_of(
      tasks, [&](const auto& entry) { return entry.first.alloc_id == alloc_id && !entry.second.ended; });
}

std::set<std::pair<std::string, std::int32_t>> ports_of(const model::Allocation& alloc) {
  std::set<std::pair<std::string, std::int32_t>> out;
  for (const model::AllocatedPort& port : alloc.allocated_resources.shared.ports) out.emplace(port.host_ip, port.value);
  for (const model::NetworkResource& network : alloc.allocated_resources.shared.networks)
    for (const model::Port& port : network.reserved_ports)
      if (port.ignore_collision) std::erase_if(out, [&](const auto& one) { return one.second == port.value; });
  return out;
}

}  // namespace

std::optional<std::string> TaskStarts::out_of_order(const Node& node, const Tasks& tasks,
                                                    const model::Allocation& alloc, const model::TaskGroup& group,
                                                    const model::Task& task) {
  using promises::has_hook;
  for (const model::Task& other : group.tasks) {
    const world::TaskKey key{alloc.id, other.name};
    if (has_hook(task, "poststop") && !has_hook(other, "poststop") && runs(tasks, key))
      return fmt::format("{} starts while {} still runs", task.name, other.name);
    if (has_hook(task, "poststart") && !other.lifecycle && judged(!node.started.contains(key), "ORDER"))
      return fmt::format("{} starts before {} has started", task.name, other.name);
    if (task.lifecycle || !has_hook(other, "prestart")) continue;
    if (judged(!(other.lifecycle->sidecar ? node.started : node.ended_well).contains(key), "ORDER"))
      return fmt::format("{} starts before {} has {}", task.name, other.name,
                         other.lifecycle->sidecar ? "started" : "ended");
  }
  return std::nullopt;
}

void TaskStarts::note(Node& node, std::uint64_t life, const world::Event& event) {
  const auto done = [&](world::WorkToken token, const std::string& error) {
    const auto found = node.asked.find({life, token});
    if (found == node.asked.end()) return;
    if (error.empty()) node.there[found->second.first].insert(found->second.second);
    node.asked.erase(found);
  };
  if (const auto* fetched = core::base::get_if<world::ArtifactFetched>(&event);
      fetched != nullptr && !fetched->error.empty())
    done(fetched->token, fetched->error);
  if (const auto* written = core::base::get_if<world::TaskFileWritten>(&event)) done(written->token, written->error);
  if (const auto* started = core::base::get_if<world::TaskStarted>(&event)) node.started.insert(started->key);
  const auto* exited = core::base::get_if<world::TaskExited>(&event);
  if (exited != nullptr && exited->exit_code == 0 && !exited->interrupted) node.ended_well.insert(exited->key);
}

void TaskStarts::note(Node& node, std::uint64_t life, const world::Effect& effect) {
  if (const auto* fetch = core::base::get_if<world::FetchArtifact>(&effect))
    node.asked[{life, fetch->token}] = {fetch->key, "artifact " + fetch->source + " " + fetch->destination};
  // A download only stages the artifact. It counts as ready once it is installed in the task's directory.
  if (const auto* install = core::base::get_if<world::InstallArtifact>(&effect))
    if (auto staged = node.asked.extract({life, install->staged}))
      node.asked[{life, install->token}] = std::move(staged.mapped());
  if (const auto* write = core::base::get_if<world::WriteTaskFile>(&effect); write && !write->is_trial)
    node.asked[{life, write->token}] = {write->key, std::string(file_prefix) + write->path};
  if (const auto* gone = core::base::get_if<world::RemoveAllocDir>(&effect)) {
    std::erase_if(node.there, [&](const auto& entry) { return entry.first.alloc_id == gone->alloc_id; });
    for (auto* keys : {&node.started, &node.ended_well})
      std::erase_if(*keys, [&](const world::TaskKey& key) { return key.alloc_id == gone->alloc_id; });
  }
}

void TaskStarts::saw(NodeId id, const world::Event& event, const world::Effects& effects) {
  Node& node = nodes_[id];
  const std::uint64_t life = cluster_.world().life(id);
  note(node, life, event);
  for (const world::Effect& effect : effects) note(node, life, effect);
}

// The starts of containers and external tasks are recorded here, because agents receive start and exit events only for
// their own processes.
std::optional<Violation> TaskStarts::launching(NodeId id, TrueTime at, const model::Allocation* alloc,
                                               const io_sim::Launch& launch) {
  if (!launch.image.empty() || launch.is_external) nodes_[id].started.insert(launch.key);
  return alloc == nullptr ? std::nullopt : check(id, at, *alloc, launch.key);
}

void TaskStarts::ended(NodeId id, const io_sim::HostTask& task) {
  if ((task.is_container() || task.is_external) && task.ended && task.ended->exit_code == 0 && !task.ended->interrupted)
    nodes_[id].ended_well.insert(task.ended->key);
}

void TaskStarts::note_order(const model::TaskGroup& group, const model::Task& task) {
  const auto has_prestart = [](const model::Task& other) { return promises::has_hook(other, "prestart"); };
  if (promises::has_hook(task, "poststart")) coverage_.reached("a poststart task started");
  if (promises::has_hook(task, "poststop")) coverage_.reached("a poststop task started after all others");
  if (!task.lifecycle && std::ranges::any_of(group.tasks, has_prestart))
    coverage_.reached("a task started after its prestart tasks");
}

std::optional<Violation> TaskStarts::check(NodeId id, TrueTime at, const model::Allocation& its_alloc,
                                           const world::TaskKey& key) {
  const core::client::Client* const client = cluster_.agent(id)->client();
  const model::Allocation* const alloc = &its_alloc;
  const model::TaskGroup* const group = alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
  const model::Task* const task = group == nullptr ? nullptr : group->find_task(key.task);
  if (task == nullptr) return std::nullopt;
  const auto wrong = [&](const char* invariant, std::string what) {
    return Violation{invariant, at, fmt::format("{} on {}: {}", alloc->name, cluster_.name(id), what), id};
  };
  const Node& node = nodes_.at(id);
  const auto there = node.there.find(key);
  const std::size_t ready = there == node.there.end() ? 0 : there->second.size();
  const std::size_t wanted = task->artifacts.size() + task->templates.size();
  if (wanted > 0 && judged(ready < wanted))
    return wrong("STEPS", fmt::format("{} starts when only {} of its {} artifacts and templates are ready", task->name,
                                      ready, wanted));
  const io_sim::Host& host = cluster_.world().host(id);
  if (there != node.there.end())
    for (const std::string& one : there->second)
      if (one.starts_with(file_prefix) && !host.files().contains({key.alloc_id, one.substr(file_prefix.size())}))
        return wrong("STEPS", fmt::format("{} starts without its {}", task->name, one));

  const Tasks& tasks = host.tasks();
  const auto has_lied = [&](const core::model::Task& one) {
    const io_sim::plugins::PluginRecord* const record =
        host.plugins() == nullptr ? nullptr : host.plugins()->record(one.driver);
    return record != nullptr && excused("its plugin has lied", record->lies > 0);
  };
  if (auto what = out_of_order(node, tasks, *alloc, *group, *task);
      what && std::ranges::none_of(group->tasks, has_lied))
    return wrong("ORDER", std::move(*what));
  note_order(*group, *task);
  const auto own = ports_of(*alloc);
  for (const model::Allocation* other : client->allocs()) {
    if (other->id == alloc->id) continue;
    for (const auto& port : ports_of(*other)) {
      if (!own.contains(port)) continue;
      // A client has to believe a plugin that reports the exit of a task.
      const bool was_misled =
          other->client_terminal() && std::ranges::any_of(promises::spec_of(*other).tasks, has_lied);
      if (judged(any_runs(tasks, other->id), "PORTS") && !was_misled)
        return wrong("PORTS", fmt::format("port {} is still held by {}", port.second, other->name));
      coverage_.reached("a task got a port of an allocation that had ended");
    }
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
