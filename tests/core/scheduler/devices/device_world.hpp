// Nodes with devices, and jobs that request them.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "tests/core/scheduler/world.hpp"

namespace tests {

inline model::NodeDeviceGroup gpus(const std::string& name, const std::vector<std::string>& ids, int memory_gib = 16) {
  model::NodeDeviceGroup group{"nvidia", "gpu", name};
  for (const std::string& id : ids) group.instances.push_back({id, true});
  group.attributes["memory"] = {.int_value = memory_gib * 1024, .unit = "MiB"};
  return group;
}

inline model::Node node_with(const std::string& id, std::vector<model::NodeDeviceGroup> groups) {
  model::Node node = make_node(id);
  node.attributes[model::handover_attribute] = "true";
  node.node_resources.devices = std::move(groups);
  return node;
}

inline model::Job requesting(model::Job job, std::vector<model::RequestedDevice> devices) {
  job.task_groups[0].tasks[0].resources->cpu = 100;
  job.task_groups[0].tasks[0].resources->devices = std::move(devices);
  return job;
}

inline model::Job gpu_job(const std::string& id, std::int32_t count, std::uint64_t gpus_each = 1) {
  return requesting(make_job(id, count), {{"gpu", gpus_each}});
}

/// In the order of the tasks and their blocks.
inline std::vector<std::string> device_ids(const model::Allocation& alloc) {
  std::vector<std::string> ids;
  for (const auto& [name, task] : alloc.allocated_resources.tasks)
    for (const model::AllocatedDevice& held : task.devices)
      ids.insert(ids.end(), held.device_ids.begin(), held.device_ids.end());
  return ids;
}

/// The devices of the job's live allocations, sorted and separated by spaces.
inline std::string devices_of(const World& world, const std::string& job_id) {
  std::vector<std::string> ids;
  for (const auto& alloc : world.live(job_id))
    for (std::string& id : device_ids(*alloc)) ids.push_back(std::move(id));
  std::ranges::sort(ids);
  std::string out;
  for (const std::string& id : ids) out += (out.empty() ? "" : " ") + id;
  return out;
}

}  // namespace tests
