#include "core/model/capacity.hpp"

#include <algorithm>
#include <limits>

namespace core::model {
namespace {

Capacity maximum(const Capacity& a, const Capacity& b) {
  return {std::max(a.cpu, b.cpu), std::max(a.memory_mb, b.memory_mb), std::max(a.disk_mb, b.disk_mb)};
}

}  // namespace

Capacity capacity_of(const Node& node) {
  const NodeResources& all = node.node_resources;
  const NodeReservedResources& kept = node.reserved_resources;
  return {all.cpu.cpu_shares - kept.cpu.cpu_shares, all.memory.memory_mb - kept.memory.memory_mb,
          all.disk.disk_mb - kept.disk.disk_mb,
          node.node_max_allocs > 0 ? node.node_max_allocs : std::numeric_limits<std::int32_t>::max()};
}

Capacity used_by(const AllocatedResources& resources) {
  Capacity before;
  Capacity main;
  Capacity after;
  Capacity sidecars;
  for (const auto& [name, task] : resources.tasks) {
    const auto at = resources.task_lifecycles.find(name);
    const TaskLifecycle* const lifecycle =
        at == resources.task_lifecycles.end() || !at->second ? nullptr : &*at->second;
    Capacity* sum = &main;
    if (lifecycle != nullptr && lifecycle->hook == "prestart") sum = lifecycle->sidecar ? &sidecars : &before;
    if (lifecycle != nullptr && lifecycle->hook == "poststop") sum = &after;
    *sum += {task.cpu.cpu_shares, task.memory.memory_mb, 0};
  }
  Capacity total = sidecars + maximum(main, maximum(before, after));
  total.disk_mb += resources.shared.disk_mb;
  total.allocs = 1;
  return total;
}

const char* exhausted_dimension(const Capacity& total, const Capacity& used) {
  if (used.cpu > total.cpu) return "cpu";
  if (used.memory_mb > total.memory_mb) return "memory";
  if (used.disk_mb > total.disk_mb) return "disk";
  if (used.allocs > total.allocs) return "max allocation exceeded";
  return nullptr;
}

}  // namespace core::model
