#include "simulator/promises/fit.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "core/base/glob.hpp"

namespace simulator::promises {
namespace {

std::vector<const model::Constraint*> constraints_of(const model::Job& job, const model::TaskGroup& group) {
  std::vector<const model::Constraint*> out;
  for (const model::Constraint& one : job.constraints) out.push_back(&one);
  for (const model::Constraint& one : group.constraints) out.push_back(&one);
  for (const model::Task& task : group.tasks)
    for (const model::Constraint& one : task.constraints) out.push_back(&one);
  return out;
}

bool is_distinct(const model::Constraint& constraint) { return constraint.operand.starts_with("distinct_"); }

// Memory and static ports are the only resources that run out in generated jobs.
bool needs_only_memory(const model::TaskGroup& group) {
  constexpr std::int32_t little_cpu = 100;
  const auto is_plain = [](const model::Task& task) {
    return task.resources && task.resources->cores == 0 && task.resources->devices.empty() &&
           task.resources->networks.empty() && task.resources->cpu <= little_cpu;
  };
  const auto is_of_host = [](const model::NetworkResource& network) {
    return network.mode.empty() || network.mode == "host";
  };
  return group.volumes.empty() && std::ranges::all_of(group.tasks, is_plain) &&
         std::ranges::all_of(group.networks, is_of_host);
}

}  // namespace

std::optional<std::string> value_of(const std::string& target, const model::Node& node) {
  if (!target.starts_with("${") || !target.ends_with('}')) return target;
  const std::string name = target.substr(2, target.size() - 3);
  if (name == "node.datacenter") return node.datacenter;
  if (name == "node.unique.name") return node.name;
  if (name == "node.unique.id") return node.id;
  if (name == "node.class") return node.node_class;
  if (name == "node.pool") return node.node_pool;
  const auto& values = name.starts_with("meta.") ? node.meta : node.attributes;
  const auto found = values.find(name.substr(name.find('.') + 1));
  return found == values.end() ? std::nullopt : std::optional(found->second);
}

std::optional<bool> holds(const model::Constraint& constraint, const model::Node& node) {
  const auto left = value_of(constraint.l_target, node);
  const auto right = value_of(constraint.r_target, node);
  const std::string& operand = constraint.operand;
  if (operand == "=" || operand == "==" || operand == "is") return left && left == right;
  if (operand == "!=" || operand == "not") return left != right;
  if (operand == "is_set") return left.has_value();
  if (operand == "is_not_set") return !left.has_value();
  // Every client of this release has services of its own.
  if (constraint.l_target == "${attr.nomad.version}") return true;
  return std::nullopt;
}

std::optional<bool> may_run_on(const model::Job& job, const model::TaskGroup& group, const model::Node& node) {
  const auto has_node = [&](const std::string& pattern) { return core::base::matches_glob(pattern, node.datacenter); };
  if (std::ranges::none_of(job.datacenters, has_node)) return false;
  if (job.node_pool != "all" && job.node_pool != node.node_pool) return false;
  bool is_sure = group.volumes.empty();
  for (const model::Task& task : group.tasks) {
    const auto driver = node.drivers.find(task.driver);
    is_sure = is_sure && driver != node.drivers.end() && driver->second.detected && driver->second.healthy;
  }
  for (const model::Constraint* constraint : constraints_of(job, group)) {
    if (is_distinct(*constraint)) continue;
    const auto is_met = holds(*constraint, node);
    if (is_met == false) return false;
    is_sure = is_sure && is_met.has_value();
  }
  return is_sure ? std::optional(true) : std::nullopt;
}

bool wants_distinct(const model::Job& job, const model::TaskGroup& group) {
  return std::ranges::any_of(constraints_of(job, group), [](const auto* one) { return is_distinct(*one); });
}

bool breaks_distinct(const State& state, const model::Job& job, const model::TaskGroup& group, const model::Node& node,
                     const Allocs& others) {
  return std::ranges::any_of(constraints_of(job, group), [&](const model::Constraint* constraint) {
    if (!is_distinct(*constraint)) return false;
    if (constraint->operand == "distinct_hosts")
      return constraint->r_target != "false" &&
             std::ranges::any_of(others, [&](const Alloc& other) { return other->node_id == node.id; });
    const auto value = value_of(constraint->l_target, node);
    const auto shares_value = [&](const Alloc& other) {
      const auto there = state.node(other->node_id);
      return there != nullptr && value_of(constraint->l_target, *there) == value;
    };
    const long most = std::max(1L, std::strtol(constraint->r_target.c_str(), nullptr, 10));
    return !value || std::ranges::count_if(others, shares_value) >= most;
  });
}

std::int64_t memory_of(const model::TaskGroup& group) {
  std::map<std::string_view, std::int64_t> phases;
  for (const model::Task& task : group.tasks) {
    const std::string_view hook = task.lifecycle ? std::string_view(task.lifecycle->hook) : "poststart";
    const bool is_throughout = hook == "prestart" && task.lifecycle->sidecar;
    phases[is_throughout ? "throughout" : hook] += task.resources ? task.resources->memory_mb : 0;
  }
  return phases["throughout"] + std::max({phases["prestart"], phases["poststart"], phases["poststop"]});
}

std::int64_t memory_of(const model::Node& node) {
  return node.node_resources.memory.memory_mb - node.reserved_resources.memory.memory_mb;
}

bool share_static_port(const model::TaskGroup& one, const model::TaskGroup& other) {
  for (const model::NetworkResource& ours : one.networks)
    for (const model::NetworkResource& theirs : other.networks)
      for (const model::Port& port : ours.reserved_ports)
        if (!port.ignore_collision &&
            std::ranges::find(theirs.reserved_ports, port.value, &model::Port::value) != theirs.reserved_ports.end())
          return true;
  return false;
}

bool has_room(const State& state, const model::Job& job, const model::TaskGroup& group, const model::Node& node) {
  if (!node.ready() || !needs_only_memory(group) || may_run_on(job, group, node) != true) return false;
  std::int64_t memory = memory_of(group);
  std::int64_t tasks = std::ssize(group.tasks);
  bool is_free = true;
  state.allocs_of_node(node.id, [&](const Alloc& alloc) {
    if (alloc->client_terminal()) return true;
    const model::TaskGroup& other = spec_of(*alloc);
    memory += memory_of(other);
    tasks += std::ssize(other.tasks);
    is_free = needs_only_memory(other) && !share_static_port(group, other);
    return is_free;
  });
  constexpr std::int64_t most_cpu_a_task = 100;
  if (!is_free || memory > memory_of(node) || tasks * most_cpu_a_task > node.node_resources.cpu.cpu_shares)
    return false;
  if (!wants_distinct(job, group)) return true;
  Allocs others;
  state.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
    if (!alloc->client_terminal()) others.push_back(alloc);
    return true;
  });
  return !breaks_distinct(state, job, group, node, others);
}

void owe_placement(const Moment& moment, const Group& group, const model::Job* older, const std::string& what,
                   Debts& debts) {
  if (!group.is_blocked) return debts.push_back(what + ", and no evaluation waits for room");
  const auto takes = [&](const model::Job& job) {
    return std::ranges::find_if(moment.nodes, [&](const Ref<model::Node>& node) {
      return has_room(moment.state, job, *job.find_group(group.spec->name), *node);
    });
  };
  const auto node = takes(*group.job);
  if (node == moment.nodes.end() || (older != nullptr && takes(*older) == moment.nodes.end())) return;
  debts.push_back(fmt::format("{}, though {} has room", what, (*node)->name));
}

}  // namespace simulator::promises
