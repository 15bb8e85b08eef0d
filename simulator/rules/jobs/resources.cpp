// RESOURCES: an allocation gets the CPU, cores, memory, disk and ports that its job requests. Its cores and
// ports are not shared with other allocations or reserved by the node.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

class Resources final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      const auto node = before == nullptr ? change.after.node(after->node_id) : nullptr;
      if (node == nullptr) continue;
      Allocs others = holders_on(change, node->id);
      std::erase_if(others, [id = after->id](const Alloc& other) { return other->id == id; });
      Wrong wrong = judge_ports(*after, *node, others);
      for (const model::Task& task : spec_of(*after).tasks)
        if (!wrong && task.resources) wrong = judge_task(change, *after, task, *node, others);
      if (after->allocated_resources.shared.disk_mb != needs_of(spec_of(*after), *node).disk_mb)
        wrong = "a different disk size than requested";
      if (wrong) return fmt::format("{} on {} gets {}", title_of(*after), node->name, *wrong);
    }
    return std::nullopt;
  }

 private:
  static Wrong judge_task(const Change& change, const model::Allocation& alloc, const model::Task& task,
                          const model::Node& node, const Allocs& others) {
    const auto found = alloc.allocated_resources.tasks.find(task.name);
    if (found == alloc.allocated_resources.tasks.end()) return "no resources for task " + task.name;
    const model::AllocatedTaskResources& got = found->second;
    const model::Resources& asked = *task.resources;
    const auto has_right_limit = [&](const State& state) {
      const auto pool = state.node_pool(alloc.job->node_pool);
      const auto of_pool = pool && pool->scheduler_configuration
                               ? pool->scheduler_configuration->memory_oversubscription_enabled
                               : std::nullopt;
      const bool oversubscribes = of_pool.value_or(state.scheduler_config().memory_oversubscription_enabled);
      return got.memory.memory_max_mb ==
             (oversubscribes ? asked.memory_max_mb + (asked.memory_max_mb > 0 ? asked.secrets_mb : 0) : 0);
    };
    if (judged(got.memory.memory_mb != asked.memory_mb + asked.secrets_mb || !change.was_right(has_right_limit)))
      return "a different amount of memory than requested";
    const model::NodeCpu& cpu = node.node_resources.cpu;
    const std::int64_t mhz = asked.cores > 0 ? asked.cores * (cpu.cpu_shares / cpu.total_cpu_cores) : asked.cpu;
    if (got.cpu.cpu_shares != mhz || std::ssize(got.cpu.reserved_cores) != asked.cores)
      return "different CPU or cores than requested";
    for (const std::uint16_t core : got.cpu.reserved_cores) {
      const auto is_of_task = [&](const auto& one) { return std::ranges::count(one.second.cpu.reserved_cores, core); };
      if (std::ranges::count(cores_of(node), core) == 0 ||
          std::ranges::count_if(alloc.allocated_resources.tasks, is_of_task) > 1 ||
          std::ranges::any_of(others, [&](const Alloc& other) { return holds_core(*other, core); }))
        return fmt::format("core {}, which is not free", core);
    }
    return std::nullopt;
  }

  static Wrong judge_ports(const model::Allocation& alloc, const model::Node& node, const Allocs& others) {
    const model::TaskGroup& group = spec_of(alloc);
    if (group.networks.empty()) return std::nullopt;
    const std::vector<model::AllocatedPort>& ports = alloc.allocated_resources.shared.ports;
    for (const auto* list : {&group.networks.front().reserved_ports, &group.networks.front().dynamic_ports})
      for (const model::Port& asked : *list) {
        const auto got = std::ranges::find(ports, asked.label, &model::AllocatedPort::label);
        if (got == ports.end() || !is_as_asked(*got, asked, node))
          return fmt::format("a port {} that does not match the request", asked.label);
        const auto is_same = [&](const auto& one) { return one.value == got->value && one.host_ip == got->host_ip; };
        const auto holds = [&](const Alloc& other) { return holds_port(*other, got->host_ip, got->value); };
        if (is_reserved(node, got->host_ip, got->value) ||
            (!asked.ignore_collision &&
             (std::any_of(ports.begin(), got, is_same) || std::ranges::any_of(others, holds))))
          return fmt::format("port {}, which is not free", got->value);
      }
    return std::nullopt;
  }

  static bool is_as_asked(const model::AllocatedPort& got, const model::Port& asked, const model::Node& node) {
    const auto& range = node.node_resources;
    const bool is_dynamic = got.value >= range.min_dynamic_port && got.value <= range.max_dynamic_port;
    return (asked.value == 0 ? is_dynamic : got.value == asked.value) &&
           got.to == (asked.to == -1 ? got.value : asked.to) && got.host_ip == address_of(node, asked.host_network);
  }
};

}  // namespace

std::unique_ptr<Promise> make_resources(const Terms& terms, const Past& past) {
  return std::make_unique<Resources>(terms, past);
}

}  // namespace simulator::promises
