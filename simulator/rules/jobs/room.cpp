#include "simulator/rules/jobs/room.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include <fmt/format.h>
#include <re2/re2.h>

#include "simulator/rules/jobs/device_fit.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

// Returns the largest amount of one resource that the group's tasks need at the same time.
template <class Need>
std::int64_t peak_of(const model::TaskGroup& group, const Need& need) {
  std::map<std::string_view, std::int64_t> phases;
  for (const model::Task& task : group.tasks) {
    const std::string_view hook = task.lifecycle ? std::string_view(task.lifecycle->hook) : "poststart";
    const bool is_throughout = hook == "prestart" && task.lifecycle->sidecar;
    phases[is_throughout ? "throughout" : hook] += task.resources ? need(*task.resources) : 0;
  }
  return phases["throughout"] + std::max({phases["prestart"], phases["poststart"], phases["poststop"]});
}

bool has_plain_needs(const model::TaskGroup& group) {
  const auto is_plain = [](const model::Task& task) { return task.resources && task.resources->networks.empty(); };
  const auto is_of_host = [](const model::NetworkResource& network) {
    return network.mode.empty() || network.mode == "host";
  };
  return group.networks.size() <= 1 && std::ranges::all_of(group.tasks, is_plain) &&
         std::ranges::all_of(group.networks, is_of_host);
}

// Returns whether `port` is in `list`, which has the form "22,80-90".
bool lists_port(const std::string& list, std::int32_t port) {
  static const re2::RE2 range(R"((\d+)(?:-(\d+))?)");
  re2::StringPiece rest(list);
  for (std::string low, high; !rest.empty() && re2::RE2::FindAndConsume(&rest, range, &low, &high);)
    if (port >= std::stoi(low) && port <= std::stoi(high.empty() ? low : high)) return true;
  return false;
}

bool has_free_ports(const model::NetworkResource& network, const model::Node& node, const Allocs& others) {
  std::vector<std::pair<std::string, std::int32_t>> taken;
  const auto take = [&](const std::string& address, std::int32_t port) {
    const auto holds = [&](const Alloc& other) { return holds_port(*other, address, port); };
    if (std::ranges::count(taken, std::pair(address, port)) > 0 || is_reserved(node, address, port) ||
        std::ranges::any_of(others, holds))
      return false;
    taken.emplace_back(address, port);
    return true;
  };
  for (const model::Port& port : network.reserved_ports)
    if (const auto address = address_of(node, port.host_network); !address || !take(*address, port.value)) return false;
  return std::ranges::all_of(network.dynamic_ports, [&](const model::Port& port) {
    const auto address = address_of(node, port.host_network);
    for (auto one = node.node_resources.min_dynamic_port; address && one <= node.node_resources.max_dynamic_port; ++one)
      if (take(*address, one)) return true;
    return false;
  });
}

bool has_free_cores(const model::TaskGroup& group, const model::Node& node, const Allocs& others) {
  const auto is_free = [&](std::uint16_t core) {
    return std::ranges::none_of(others, [&](const Alloc& other) { return holds_core(*other, core); });
  };
  return cores_of(group) == 0 || std::ranges::count_if(cores_of(node), is_free) >= cores_of(group);
}

bool is_among(const Allocs& allocs, const model::Allocation& alloc) {
  return std::ranges::any_of(allocs, [&](const Alloc& one) { return one->id == alloc.id; });
}

}  // namespace

Amount& Amount::operator+=(const Amount& more) {
  cpu_mhz += more.cpu_mhz;
  memory_mb += more.memory_mb;
  disk_mb += more.disk_mb;
  return *this;
}

bool Amount::is_within(const Amount& most) const {
  return cpu_mhz <= most.cpu_mhz && memory_mb <= most.memory_mb && disk_mb <= most.disk_mb;
}

Amount needs_of(const model::TaskGroup& group, const model::Node& node) {
  const model::NodeCpu& cpu = node.node_resources.cpu;
  const std::int64_t core_mhz = cpu.cpu_shares / std::max<std::int64_t>(1, cpu.total_cpu_cores);
  return {peak_of(group, [&](const model::Resources& one) { return one.cores > 0 ? one.cores * core_mhz : one.cpu; }),
          peak_of(group, [](const model::Resources& one) { return one.memory_mb + one.secrets_mb; }),
          group.ephemeral_disk.value_or(model::EphemeralDisk{}).size_mb};
}

Amount capacity_of(const model::Node& node) {
  const auto& has = node.node_resources;
  const auto& keeps = node.reserved_resources;
  return {has.cpu.cpu_shares - keeps.cpu.cpu_shares, has.memory.memory_mb - keeps.memory.memory_mb,
          has.disk.disk_mb - keeps.disk.disk_mb};
}

std::int64_t cores_of(const model::TaskGroup& group) {
  std::int64_t cores = 0;
  for (const model::Task& task : group.tasks) cores += task.resources ? task.resources->cores : 0;
  return cores;
}

std::vector<std::uint16_t> cores_of(const model::Node& node) {
  std::vector<std::uint16_t> cores = node.node_resources.cpu.reservable_cpu_cores;
  for (const std::uint16_t kept : node.reserved_resources.cpu.reserved_cpu_cores) std::erase(cores, kept);
  return cores;
}

std::optional<std::string> address_of(const model::Node& node, const std::string& host_network) {
  for (const model::NodeNetwork& network : node.node_resources.node_networks)
    for (const model::NodeNetworkAddress& address : network.addresses)
      if (address.alias == (host_network.empty() ? "default" : host_network)) return address.address;
  return std::nullopt;
}

bool is_reserved(const model::Node& node, const std::string& address, std::int32_t port) {
  for (const model::NodeNetwork& network : node.node_resources.node_networks)
    for (const model::NodeNetworkAddress& one : network.addresses)
      if (one.address == address && lists_port(one.reserved_ports, port)) return true;
  return lists_port(node.reserved_resources.networks.reserved_host_ports, port);
}

bool holds_port(const model::Allocation& alloc, const std::string& address, std::int32_t port) {
  return std::ranges::any_of(alloc.allocated_resources.shared.ports, [&](const model::AllocatedPort& one) {
    return one.value == port && one.host_ip == address;
  });
}

bool holds_core(const model::Allocation& alloc, std::uint16_t core) {
  return std::ranges::any_of(alloc.allocated_resources.tasks, [&](const auto& task) {
    return std::ranges::count(task.second.cpu.reserved_cores, core);
  });
}

Allocs Outlook::of_node(const std::string& node_id) const {
  Allocs out;
  state.allocs_of_node(node_id, [&](const Alloc& alloc) {
    if (!alloc->client_terminal() && !is_among(removed, *alloc)) out.push_back(alloc);
    return true;
  });
  std::ranges::copy_if(added, std::back_inserter(out), [&](const Alloc& one) { return one->node_id == node_id; });
  return out;
}

Allocs Outlook::of_job(const model::Job& job) const {
  Allocs out = added;
  state.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
    if (!alloc->client_terminal() && !is_among(removed, *alloc)) out.push_back(alloc);
    return true;
  });
  return out;
}

Allocs holders_on(const Change& change, const std::string& node_id) {
  Allocs out = Outlook{change.after}.of_node(node_id);
  std::erase_if(out, [&](const Alloc& alloc) {
    return alloc->server_terminal() &&
           (alloc->modify_index > change.before.index() ||
            std::ranges::count(alloc->alloc_states, "lost", &model::AllocStateChange::value) > 0);
  });
  for (const Edit<model::Allocation>& edit : change.allocs)
    if (edit.before == nullptr && edit.after->handover && edit.after->node_id == node_id)
      std::erase_if(out, [&](const Alloc& alloc) { return takes_place_of(*edit.after, *alloc); });
  return out;
}

Wrong overcommitment(const model::Node& node, const Allocs& allocs) {
  Amount needed;
  for (const Alloc& alloc : allocs) needed += needs_of(spec_of(*alloc), node);
  const Amount maximum = promises::capacity_of(node);
  if (needed.is_within(maximum)) return std::nullopt;
  return fmt::format(
      "allocations now need {} MHz of CPU, {} MB of memory and {} MB of disk, but the capacity is {} MHz, {} "
      "MB and {} MB",
      needed.cpu_mhz, needed.memory_mb, needed.disk_mb, maximum.cpu_mhz, maximum.memory_mb, maximum.disk_mb);
}

bool has_room(const Outlook& outlook, const model::Job& job, const model::TaskGroup& group, const model::Node& node) {
  if (!node.ready() || !has_plain_needs(group) || may_run_on(job, group, node) != true) return false;
  const Allocs others = outlook.of_node(node.id);
  if (node.node_max_allocs > 0 && std::ssize(others) >= node.node_max_allocs) return false;
  Amount needed = needs_of(group, node);
  for (const Alloc& other : others) {
    if (!has_plain_needs(spec_of(*other))) return false;
    needed += needs_of(spec_of(*other), node);
  }
  if (!needed.is_within(promises::capacity_of(node)) || !has_free_cores(group, node, others)) return false;
  if (!has_free_devices(group, node, others)) return false;
  if (!group.networks.empty() && !has_free_ports(group.networks.front(), node, others)) return false;
  return !wants_distinct(job, group) || !breaks_distinct(outlook.state, job, group, node, outlook.of_job(job));
}

bool has_room_by_eviction(const State& state, const model::Job& job, const model::TaskGroup& group,
                          const model::Node& node, std::int32_t below) {
  Outlook outlook{state};
  for (const Alloc& other : outlook.of_node(node.id))
    if (other->job_id != job.id && !other->terminal() && other->job->priority < below &&
        other->job->priority + least_priority_difference <= job.priority)
      outlook.removed.push_back(other);
  return has_room(outlook, job, group, node);
}

bool may_preempt(const State& state, const model::Job& job) {
  const model::PreemptionConfig config = state.scheduler_config().preemption_config;
  if (job.type == "system") return config.system_scheduler_enabled;
  if (job.type == "sysbatch") return config.sysbatch_scheduler_enabled;
  return job.type == "batch" ? config.batch_scheduler_enabled : config.service_scheduler_enabled;
}

void owe_placement(const Moment& moment, const Group& group, const model::Job* older, const std::string& what,
                   Debts& debts) {
  if (!group.is_blocked) return debts.push_back(what + ", and the job has no blocked evaluation");
  // An evaluation whose plans were rejected because of conflicts is retried within a minute.
  bool has_lost = false;
  moment.state.evals_of_job(group.job->namespace_, group.job->id, [&](const Ref<model::Evaluation>& eval) {
    has_lost = eval->status == model::EvalStatus::blocked &&
               eval->triggered_by == model::EvalTrigger::max_plan_attempts &&
               moment.now < WallTime{eval->modify_time} + 1min;
    return !has_lost;
  });
  if (has_lost) return;
  const auto takes = [&](const model::Job& job) {
    return std::ranges::find_if(moment.nodes, [&](const Ref<model::Node>& node) {
      const model::TaskGroup& spec = *job.find_group(group.spec->name);
      if (spec.volumes.empty()) return has_room(moment.state, job, spec, *node);
      return has_room(moment.state, job, without_free_volumes(moment.state, job, spec, *node), *node);
    });
  };
  const auto node = takes(*group.job);
  if (node == moment.nodes.end() || (older != nullptr && takes(*older) == moment.nodes.end())) return;
  // Another allocation may have taken the room and given it back between two looks. That begins a new debt.
  std::uint64_t freed = (*node)->create_index;
  moment.state.allocs_of_node((*node)->id, [&](const Alloc& alloc) {
    if (alloc->client_terminal()) freed = std::max(freed, alloc->modify_index);
    return true;
  });
  debts.push_back(fmt::format("{}, although {} has enough capacity since index {}", what, (*node)->name, freed));
}

bool gives_its_room(const Change& change, const model::Allocation& stopped) {
  Allocs placed;
  for (const auto& [before, after] : change.allocs)
    if (before == nullptr) placed.push_back(after);
  return std::ranges::any_of(placed, [&](const Alloc& one) {
    return (one->node_id == stopped.node_id || wants_distinct(*one->job, spec_of(*one))) &&
           change.was_right([&](const State& state) {
             Outlook outlook{state, placed};
             std::erase(outlook.added, one);
             return !has_room(outlook, *one->job, spec_of(*one), *change.after.node(one->node_id));
           });
  });
}

}  // namespace simulator::promises
