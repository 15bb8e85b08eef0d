// HANDOVER: a stopping allocation holds its memory until its tasks have exited, and its replacement starts only after
// that. Neither rule applies if the allocation's node was unresponsive or purged, because the servers cannot wait for
// such a node. For an impaired node, they wait only as long as a stop takes.

#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

bool is_overdue_on_impaired_node(const Moment& moment, const model::Allocation& alloc) {
  const auto node = moment.state.node(alloc.node_id);
  if (node == nullptr || node->impairment.empty() || !alloc.server_terminal()) return false;
  const model::TaskGroup& group = spec_of(alloc);
  return std::ranges::all_of(group.tasks, [&](const model::Task& task) {
    const Duration delay = group.shutdown_delay.value_or(Duration{}) + task.shutdown_delay;
    return moment.now - WallTime{alloc.modify_time} >= delay + task.kill_timeout.value_or(std::chrono::seconds(5));
  });
}

class Handover final : public Promise {
 public:
  using Promise::Promise;

  Wrong starting(const Moment& moment, const Process& process) override {
    const Alloc alloc = heard(moment.state, process.alloc_id);
    const auto node = alloc == nullptr ? nullptr : moment.state.node(alloc->node_id);
    if (node == nullptr) return std::nullopt;
    // OVERLAP judges whether the two may run together.
    const std::string predecessor = alloc->handover && alloc->handover->overlaps() ? "" : predecessor_of(*alloc);
    std::int64_t memory = memory_of_task(*alloc, process.task);
    std::vector<Process> processes = moment.hosts.processes_on(process.host);
    for (const Process& other : moment.hosts.processes_of(predecessor))
      if (other.host != process.host) processes.push_back(other);
    for (const Process& other : processes) {
      const Alloc owner = heard(moment.state, other.alloc_id);
      if (owner == nullptr || (other.alloc_id == process.alloc_id && other.task == process.task)) continue;
      // A client has to believe a plugin that reports the exit of a task.
      if (owner->client_terminal() && moment.hosts.plugin_faults(*owner) == Hosts::PluginFaults::lied) continue;
      const bool has_failed = owner->client_status == model::ClientStatus::failed;
      const bool is_silent = past_.silent_since(owner->node_id) || moment.state.node(owner->node_id) == nullptr;
      if (owner->id == predecessor && !is_silent && !has_failed &&
          !excused("an impaired node is overdue with a stop", is_overdue_on_impaired_node(moment, *owner)))
        return fmt::format("{} starts on {} while its predecessor {} still runs on {}", title_of(*alloc),
                           alloc->node_name, title_of(*owner), owner->node_name);
      if (owner->node_id == alloc->node_id) memory += memory_of_task(*owner, other.task);
    }
    if (judged(memory <= promises::capacity_of(*node).memory_mb)) return std::nullopt;
    return fmt::format("{} starts on {}, where running tasks now reserve {} MB of memory, but the capacity is {} MB",
                       title_of(*alloc), node->name, memory, promises::capacity_of(*node).memory_mb);
  }

 private:
  // Returns the allocation, or null if it no longer exists or its status was ever `unknown` or `lost`.
  static Alloc heard(const State& state, const std::string& id) {
    const Alloc alloc = state.alloc(id);
    return alloc != nullptr && alloc->alloc_states.empty() ? alloc : nullptr;
  }

  static std::int64_t memory_of_task(const model::Allocation& alloc, const std::string& name) {
    const model::Task* const task = spec_of(alloc).find_task(name);
    return task != nullptr && task->resources ? task->resources->memory_mb : 0;
  }
};

}  // namespace

std::unique_ptr<Promise> make_handover(const Terms& terms, const Past& past) {
  return std::make_unique<Handover>(terms, past);
}

}  // namespace simulator::promises
