#include "simulator/rules/tasks/task_volumes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

namespace model = core::model;
namespace world = core::world;

bool keeps_data(const model::TaskGroup& group) {
  return group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate);
}

std::optional<std::string> missing_mount(const model::TaskGroup& group, const model::Task& task,
                                         const model::Node& node, const world::StartTask& start) {
  for (const model::VolumeMount& mount : task.volume_mounts) {
    const auto request = group.volumes.find(mount.volume);
    if (request == group.volumes.end() || request->second.type != "host" || request->second.per_alloc) continue;
    const auto volume = node.host_volumes.find(request->second.source);
    const auto is_it = [&](const world::TaskMount& one) { return one.source == volume->second.path; };
    if (volume == node.host_volumes.end() || std::ranges::none_of(start.mounts, is_it))
      return fmt::format("{} starts without its volume {}", task.name, request->second.source);
  }
  return std::nullopt;
}

}  // namespace

std::optional<Violation> TaskVolumes::saw(NodeId node, TrueTime at, const world::Event& event,
                                          const world::Effects& effects) {
  if (const auto* made = core::base::get_if<world::AllocDirMade>(&event); made != nullptr && made->error.empty()) {
    auto& moves = moves_[node];
    Folders& folders = folders_[node];
    const auto move = moves.find(made->alloc_id);
    if (move != moves.end() && !move->second.empty()) {
      folders[made->alloc_id] = true;
      if (const auto from = folders.find(move->second); from != folders.end()) from->second = false;
      coverage_.reached("an allocation took over the data of the one before it");
    }
    if (move != moves.end()) moves.erase(move);
  }
  std::optional<std::string> wrong;
  for (const world::Effect& effect : effects) {
    if (const auto* gone = core::base::get_if<world::RemoveAllocDir>(&effect)) folders_[node].erase(gone->alloc_id);
    if (const auto* make = core::base::get_if<world::MakeAllocDir>(&effect); make != nullptr && !wrong)
      wrong = moved(node, *make);
  }
  if (!wrong) return std::nullopt;
  return Violation{"VOLUMES", at, fmt::format("on {}: {}", cluster_.name(node), *wrong), node};
}

std::optional<Violation> TaskVolumes::launching(NodeId node, TrueTime at, const io_sim::Launch& launch) {
  const auto wrong = started(node, launch);
  if (!wrong) return std::nullopt;
  return Violation{"VOLUMES", at, fmt::format("on {}: {}", cluster_.name(node), *wrong), node};
}

std::optional<std::string> TaskVolumes::moved(NodeId node, const world::MakeAllocDir& make) {
  moves_[node][make.alloc_id] = make.data_from;
  for (const auto& [key, task] : cluster_.world().host(node).tasks())
    if (key.alloc_id == make.data_from && !task.ended)
      return fmt::format("the data of {} is moved while its task {} runs", key.alloc_id, key.task);
  return std::nullopt;
}

std::optional<std::string> TaskVolumes::started(NodeId id, const world::StartTask& start) {
  const core::client::Client* const client = cluster_.agent(id)->client();
  const model::Allocation* const alloc = client == nullptr ? nullptr : client->alloc(start.key.alloc_id);
  const model::TaskGroup* const group =
      alloc == nullptr || !alloc->job ? nullptr : alloc->job->find_group(alloc->task_group);
  const model::Task* const task = group == nullptr ? nullptr : group->find_task(start.key.task);
  if (task == nullptr) return std::nullopt;
  if (auto missing = missing_mount(*group, *task, client->node(), start)) return missing;
  // Compare only the end of the path, because the CSI plugin sees the same directory under a different root.
  for (const world::TaskMount& mount : start.mounts)
    if (const std::size_t at = mount.source.find("/per-alloc/"); at != std::string::npos)
      if (std::ranges::none_of(cluster_.world().host(id).volume_mounts(),
                               [&](const std::string& path) { return path.ends_with(mount.source.substr(at)); }))
        return fmt::format("{} of {} starts without a CSI volume mounted at {}", task->name, alloc->name, mount.source);
  if (!task->volume_mounts.empty()) coverage_.reached("a task started with a host volume");
  Folders& folders = folders_[id];
  folders.try_emplace(alloc->id, true);
  if (!keeps_data(*group)) return std::nullopt;
  // The data belongs to the most recent previous allocation that ran on this node or inherited data here.
  const model::Allocation* before = client->alloc(promises::predecessor_of(*alloc));
  while (before != nullptr && !folders.contains(before->id)) before = client->alloc(before->previous_allocation);
  if (before == nullptr || judged(!folders.at(before->id))) return std::nullopt;
  return fmt::format("{} of {} starts without the previous allocation's data", task->name, alloc->name);
}

}  // namespace simulator::checkers
