// CORES: a task with `cores` runs only on its reserved cores, and no other task runs on them. If a node has no reserved
// cores, its tasks may use all cores.
#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

using CoreSet = std::set<std::uint16_t>;

CoreSet allowed_cores(const Process& process, const model::Node& node) {
  const std::string all = fmt::format("0-{}", node.node_resources.cpu.total_cpu_cores - 1);
  const std::string& text = process.cores.empty() ? all : process.cores;
  CoreSet out;
  for (const char *at = text.data(), *end = at + text.size(); at < end; ++at) {
    std::uint16_t first = 0;
    at = std::from_chars(at, end, first).ptr;
    std::uint16_t last = first;
    if (at < end && *at == '-') at = std::from_chars(at + 1, end, last).ptr;
    while (first <= last) out.insert(first++);
  }
  return out;
}

CoreSet own_cores(const model::Allocation& alloc, const std::string& task) {
  const auto found = alloc.allocated_resources.tasks.find(task);
  if (found == alloc.allocated_resources.tasks.end()) return {};
  return {found->second.cpu.reserved_cores.begin(), found->second.cpu.reserved_cores.end()};
}

bool has_live_task(const model::Allocation& alloc) {
  return std::ranges::any_of(alloc.task_states,
                             [](const auto& task) { return task.second.state != model::TaskRunState::dead; });
}

bool has_reserved_cores(const State& state, const model::Node& node) {
  bool has = !node.reserved_resources.cpu.reserved_cpu_cores.empty();
  state.allocs_of_node(node.id, [&](const Alloc& alloc) {
    for (const auto& [name, task] : alloc->allocated_resources.tasks)
      has = has || (!task.cpu.reserved_cores.empty() && (!alloc->client_terminal() || has_live_task(*alloc)));
    return !has;
  });
  return has;
}

class Cores final : public Promise {
 public:
  using Promise::Promise;

  void owed(const Moment& moment, Debts& debts) const override {
    const auto processes = moment.hosts.processes();
    if (!processes) return;
    std::map<std::uint32_t, CoreSet> taken;  // cores reserved by running tasks, per host
    for (const Process& process : *processes)
      if (const Alloc alloc = moment.state.alloc(process.alloc_id))
        taken[process.host].merge(own_cores(*alloc, process.task));
    for (const Process& process : *processes) {
      const Alloc alloc = moment.state.alloc(process.alloc_id);
      const auto node = alloc == nullptr || alloc->terminal() ? nullptr : moment.state.node(alloc->node_id);
      if (node == nullptr || !moment.hosts.works(*node)) continue;
      if (const char* const wrong = judge(moment.state, process, *alloc, *node, taken[process.host]);
          judged(wrong != nullptr))
        debts.push_back(fmt::format("task {} of {} {}", process.task, title_of(*alloc), wrong));
    }
  }

 private:
  static const char* judge(const State& state, const Process& process, const model::Allocation& alloc,
                           const model::Node& node, const CoreSet& taken) {
    const CoreSet own = own_cores(alloc, process.task);
    if (own.empty() && process.cores.empty() && taken.empty()) return nullptr;
    const CoreSet allowed = allowed_cores(process, node);
    const std::size_t count = node.node_resources.cpu.total_cpu_cores;
    if (!own.empty()) return allowed == own ? nullptr : "does not run on the cores that it has reserved";
    if (std::ranges::any_of(allowed, [&](std::uint16_t core) { return taken.contains(core); }))
      return taken.size() + node.reserved_resources.cpu.reserved_cpu_cores.size() < count
                 ? "is allowed to run on a core that another task has reserved"
                 : nullptr;
    return allowed.size() < count && !has_reserved_cores(state, node)
               ? "is restricted to some cores although no core is reserved"
               : nullptr;
  }
};

}  // namespace

std::unique_ptr<Promise> make_cores(const Terms& terms, const Past& past) {
  return std::make_unique<Cores>(terms, past);
}

}  // namespace simulator::promises
