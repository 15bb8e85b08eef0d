// Explains a failed placement from the scheduler's counters, whose keys name what excluded a node.
#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/api/overview/causes.hpp"
#include "core/api/overview/cluster_facts.hpp"
#include "core/scheduler/device_requests.hpp"
#include "core/scheduler/feasibility.hpp"
#include "core/scheduler/metric_keys.hpp"

namespace core::api {
namespace {

namespace metric_key = scheduler::metric_key;

constexpr std::size_t max_placement_reasons = 4;

bool is_distinct(std::string_view key) {
  return key == metric_key::distinct_hosts || metric_key::distinct_property.matches(key);
}

/// One counter of AllocMetric.
struct Obstacle {
  std::string text;
  CauseFacts facts;
  std::int32_t nodes = 0;
};

model::Capacity needs_of(const model::TaskGroup& group) {
  model::AllocatedResources resources;
  for (const model::Task& task : group.tasks) {
    if (!task.resources) continue;
    resources.tasks[task.name].cpu.cpu_shares = task.resources->cpu;
    resources.tasks[task.name].memory.memory_mb = std::int64_t{task.resources->memory_mb} + task.resources->secrets_mb;
    if (task.lifecycle) resources.task_lifecycles[task.name] = *task.lifecycle;
  }
  if (group.ephemeral_disk) resources.shared.disk_mb = group.ephemeral_disk->size_mb;
  return model::used_by(resources);
}

std::int64_t cores_of(const model::TaskGroup& group) {
  std::int64_t cores = 0;
  for (const model::Task& task : group.tasks) cores += task.resources ? task.resources->cores : 0;
  return cores;
}

struct Dimension {
  std::string_view key;
  std::string_view noun;
  std::string_view unit;
  std::int64_t model::Capacity::* amount;
};
constexpr Dimension measured_dimensions[] = {{"memory", "memory", "MiB", &model::Capacity::memory_mb},
                                             {"cpu", "CPU", "MHz", &model::Capacity::cpu},
                                             {"disk", "disk space", "MiB", &model::Capacity::disk_mb}};

const Dimension* find_dimension(std::string_view key) {
  const auto* const found = std::ranges::find(measured_dimensions, key, &Dimension::key);
  return found != std::end(measured_dimensions) ? found : nullptr;
}

/// "2 of nvidia/gpu, 1 of fpga"
std::string devices_text(const model::TaskGroup& group) {
  std::vector<std::string> blocks;
  for (const model::Task& task : group.tasks) {
    if (!task.resources) continue;
    for (const model::RequestedDevice& device : task.resources->devices)
      blocks.push_back(
          fmt::format("{} of {}{}", device.count, device.name, device.constraints.empty() ? "" : " with constraints"));
  }
  return fmt::format("{}", fmt::join(blocks, ", "));
}

Obstacle exhaustion(const model::TaskGroup& group, const std::string& key) {
  constexpr const char* make_room = "Request less, stop other jobs, or add nodes.";
  const std::int64_t cores = cores_of(group);
  // The scheduler turns reserved cores into each node's MHz, so it may report them as "cpu".
  if (key == "cores" || (key == "cpu" && cores > 0))
    return {fmt::format("there is not enough free CPU ({} needed)", counted(cores, "whole core")),
            {.reason = "resources",
             .advice = "Request fewer cores, or add nodes with more.",
             .dimension = "cores",
             .needed = cores}};
  if (const Dimension* const dimension = find_dimension(key)) {
    const std::int64_t needed = needs_of(group).*dimension->amount;
    return {fmt::format("there is not enough free {} ({} {} needed)", dimension->noun, needed, dimension->unit),
            {.reason = "resources", .advice = make_room, .dimension = key, .needed = needed}};
  }
  if (key == scheduler::zero_devices)
    return {"a device block has a count of 0", {.reason = "device", .advice = "Raise the count, or remove the block."}};
  if (key == scheduler::devices_in_use)
    return {fmt::format("the devices ({}) are in use", devices_text(group)),
            {.reason = "device",
             .advice = "Request fewer devices, stop the jobs that hold them, or add nodes with devices.",
             .dimension = "devices",
             .needed = scheduler::devices_requested(group)}};
  if (key == "max allocation exceeded")
    return {"the limit of allocations is reached",
            {.reason = "resources", .advice = "Raise node_max_allocs, or add nodes.", .dimension = "allocations"}};
  if (const auto port = metric_key::static_port.subject_in(key))
    return {fmt::format("a static port is taken ({})", *port),
            {.reason = "port",
             .advice = group.count > 1 ? "Each instance needs a node on which this port is free. Use a dynamic port, "
                                         "lower the count, or add nodes."
                                       : "Use a dynamic port, or stop the job that has this one."}};
  if (key == metric_key::no_dynamic_port || metric_key::no_address.matches(key))
    return {fmt::format("no port is available ({})", key),
            {.reason = "port", .advice = "Check the clients' host networks and their range of dynamic ports."}};
  return {fmt::format("a resource is exhausted ({})", key), {.reason = "resources", .advice = make_room}};
}

std::string volume_sources(const model::TaskGroup& group, bool csi) {
  std::set<std::string_view> sources;
  for (const auto& [name, volume] : group.volumes)
    if ((volume.type == "csi") == csi) sources.insert(volume.source);
  return fmt::format("{}", fmt::join(sources, ", "));
}

std::string constraint_advice(std::string_view constraint) {
  if (is_distinct(constraint)) return "Lower the count, or add nodes.";
  std::string advice = "Compare the constraint with the attributes and metadata of the nodes.";
  if (constraint.contains("${attr.platform.") || constraint.contains("${attr.unique.platform."))
    advice += " A node has cloud attributes only if client.cloud is set.";
  if (constraint.contains("${device.")) advice += " Device attributes work only inside a device block.";
  return advice;
}

Obstacle exclusion(const model::TaskGroup& group, const std::string& key) {
  if (key == metric_key::missing_drivers) {
    std::set<std::string_view> drivers;
    for (const model::Task& task : group.tasks) drivers.insert(task.driver);
    const std::string names = fmt::format("{}", fmt::join(drivers, ", "));
    const char* const advice =
        names.contains("nomad-driver-")
            ? "Use the driver's name that nomad node status shows, not its plugin's file name."
        : drivers.contains("raw_exec")
            ? R"(raw_exec is off unless the client has plugin "raw_exec" { config { enabled = true } }.)"
            : "Look at the drivers with nomad node status -verbose. A driver must be enabled, and "
              "its container engine must be installed and running.";
    return {fmt::format("a driver ({}) is missing or unhealthy", names),
            {.reason = "driver", .advice = advice, .driver = names}};
  }
  if (key == metric_key::missing_host_volumes) {
    const std::string names = volume_sources(group, false);
    if (names.empty()) return {"a host volume of an earlier version is not available", {.reason = "volume"}};
    return {fmt::format("a host volume ({}) is not available", names), {.reason = "volume", .volume = names}};
  }
  if (metric_key::is_about_csi(key))
    return {fmt::format("a CSI volume is not available ({})", key),
            {.reason = "volume",
             .advice = "Check the volume's claims and the health of its plugin.",
             .volume = volume_sources(group, true)}};
  if (key == scheduler::missing_devices)
    return {fmt::format("the devices ({}) are missing or unhealthy", devices_text(group)),
            {.reason = "device",
             .advice = "Compare the device blocks with the devices of the nodes, and check the device plugins.",
             .needed = scheduler::devices_requested(group)}};
  if (key == metric_key::missing_network || metric_key::missing_host_network.matches(key))
    return {fmt::format("the network is not available ({})", key),
            {.reason = "network", .advice = "Check the group's network mode and the clients' host networks."}};
  return {fmt::format("the constraint \"{}\" is not met", key),
          {.reason = "constraint", .advice = constraint_advice(key), .constraint = key}};
}

// The first obstacle is the main one. The scheduler tests constraints, then volumes and networks, then resources, so
// the nodes that failed a later test are the closest to fitting.
std::vector<Obstacle> obstacles_of(const model::TaskGroup& group, const model::AllocMetric& metric) {
  std::vector<Obstacle> out;
  for (const auto& [key, nodes] : metric.dimension_exhausted) out.emplace_back(exhaustion(group, key)).nodes = nodes;
  for (const auto& [key, nodes] : metric.constraint_filtered) out.emplace_back(exclusion(group, key)).nodes = nodes;
  std::ranges::stable_sort(out, std::greater<>(), [](const Obstacle& one) {
    const std::string_view reason = one.facts.reason;
    const int stage = reason == "resources" || reason == "port" || one.facts.dimension == "devices" ? 3
                      : reason == "constraint"                                                      ? 0
                      : reason == "driver"                                                          ? 1
                                                                                                    : 2;
    return std::pair(is_distinct(one.facts.constraint) ? 2 : stage, one.nodes);
  });
  return out;
}

std::string no_nodes_text(const model::Job& job) {
  return fmt::format(R"(no node is ready and eligible in node pool "{}" and datacenters "{}")", job.node_pool,
                     fmt::join(job.datacenters, ", "));
}

/// Compares what the group needs with what the nodes have. What no node has at all matters more than what is not free.
void add_room(const model::TaskGroup& group, const ClusterFacts::Room& room, CauseFacts& facts) {
  const model::Capacity needs = needs_of(group);
  const auto* const too_large = std::ranges::find_if(
      measured_dimensions, [&](const Dimension& one) { return needs.*one.amount > room.largest.*one.amount; });
  const Dimension& dimension =
      too_large != std::end(measured_dimensions) ? *too_large : *find_dimension(facts.dimension);
  facts.dimension = dimension.key;
  facts.needed = needs.*dimension.amount;
  facts.largest = room.largest.*dimension.amount;
  facts.most_free = room.most_free.*dimension.amount;
  if (facts.needed > facts.largest) {
    facts.reason = "too-large";
    facts.advice = fmt::format("The largest node has {} {} of {}. Request less, or add a larger node.", *facts.largest,
                               dimension.unit, dimension.noun);
    facts.shared_key.clear();
  } else if (facts.needed > facts.most_free) {
    facts.advice = fmt::format("The largest node has {0} {2}, and no node has more than {1} {2} free. {3}",
                               *facts.largest, *facts.most_free, dimension.unit, facts.advice);
  }
}

/// Names a node that would meet the job's constraints, and has one of the group's drivers in an unhealthy state.
std::optional<std::string> unhealthy_driver_advice(const model::Job& job, const model::TaskGroup& group,
                                                   ClusterFacts& cluster) {
  const auto nodes = cluster.may_read_nodes() ? cluster.ready_nodes_for(job) : std::nullopt;
  if (!nodes) return std::nullopt;
  const scheduler::JobRules job_rules(job);
  for (const auto& [node, free] : *nodes)
    for (const model::Task& task : group.tasks) {
      const auto driver = node->drivers.find(task.driver);
      if (driver != node->drivers.end() && driver->second.detected && !driver->second.healthy &&
          job_rules.refuses(*node).empty())
        return fmt::format(R"(Repair the driver "{}" on node "{}", where it is installed but unhealthy: {})",
                           task.driver, node->name, driver->second.health_description);
    }
  return std::nullopt;
}

}  // namespace

std::string placement_cause(const model::Job& job, const model::TaskGroup& group, const model::AllocMetric& metric) {
  std::vector<std::string> reasons;
  std::vector<Obstacle> obstacles = obstacles_of(group, metric);
  // A system job is placed node by node, and its metric describes only the first node that was full.
  if (job.is_per_node() && metric.dimension_exhausted.size() == 1)
    obstacles.front().nodes = std::max(obstacles.front().nodes, metric.coalesced_failures + 1);
  for (const Obstacle& obstacle : obstacles)
    if (reasons.size() < max_placement_reasons)
      reasons.push_back(fmt::format("{} on {}", obstacle.text, counted(obstacle.nodes, "node")));
  if (!metric.volume_waits.empty()) reasons.push_back(metric.volume_waits.front());
  if (reasons.empty() && metric.nodes_evaluated == 0) return no_nodes_text(job);
  if (reasons.empty()) return fmt::format("no suitable node was found ({} evaluated)", metric.nodes_evaluated);
  return fmt::format("{}", fmt::join(reasons, "; "));
}

CauseFacts placement_facts(const model::Job& job, const model::TaskGroup& group, const model::AllocMetric& metric,
                           ClusterFacts& cluster) {
  std::vector<Obstacle> obstacles = obstacles_of(group, metric);
  if (obstacles.empty() && metric.nodes_evaluated > 0) return {.node_pool = job.node_pool};
  if (obstacles.empty())
    obstacles.push_back({no_nodes_text(job),
                         {.reason = "no-nodes", .advice = "Check the job's datacenters and node pool, or add nodes."}});
  CauseFacts facts = std::move(obstacles.front().facts);
  facts.node_pool = job.node_pool;
  if (facts.reason == "driver") facts.advice = unhealthy_driver_advice(job, group, cluster).value_or(facts.advice);
  const Dimension* const dimension = find_dimension(facts.dimension);
  const std::string what =
      dimension != nullptr ? fmt::format("there is not enough free {}", dimension->noun) : obstacles.front().text;
  facts.shared_text = facts.reason == "no-nodes"
                          ? fmt::format("Allocations cannot be placed: {}.", what)
                          : fmt::format("Allocations cannot be placed in node pool \"{}\": {}.", job.node_pool, what);
  // A distinct_hosts or distinct_property constraint is about the job's own allocations.
  if (!is_distinct(facts.constraint)) facts.shared_key = "placement\n" + facts.shared_text;
  if (dimension != nullptr)
    if (const auto room = cluster.room_for(job)) add_room(group, *room, facts);
  return facts;
}

const model::Node* suitable_withdrawn_node(const model::Job& job, const model::TaskGroup& group,
                                           ClusterFacts& cluster) {
  const std::vector<const model::Node*> nodes = cluster.withdrawn_nodes_for(job);
  if (nodes.empty()) return nullptr;
  const scheduler::JobRules job_rules(job);
  const scheduler::GroupRules group_rules(group, false);
  model::Capacity needs = needs_of(group);
  needs.allocs = 0;
  const auto found = std::ranges::find_if(nodes, [&](const model::Node* node) {
    return job_rules.refuses(*node).empty() && group_rules.refuses(*node).empty() &&
           group_rules.misses(*node).empty() &&
           model::exhausted_dimension(model::capacity_of(*node), needs) == nullptr &&
           cores_of(group) <= std::ssize(node->node_resources.cpu.reservable_cpu_cores);
  });
  return found != nodes.end() ? *found : nullptr;
}

std::optional<model::AllocMetric> present_obstacles(const model::Job& job, const model::TaskGroup& group,
                                                    ClusterFacts& cluster) {
  const auto nodes = cluster.ready_nodes_for(job);
  if (!nodes) return std::nullopt;
  const scheduler::JobRules job_rules(job);
  const scheduler::GroupRules group_rules(group, false);
  model::Capacity needs = needs_of(group);
  needs.allocs = 0;
  model::AllocMetric out;
  for (auto [node, free] : *nodes) {
    ++out.nodes_evaluated;
    free.allocs = 0;
    std::string_view unmet = job_rules.refuses(*node);
    if (unmet.empty()) unmet = group_rules.refuses(*node);
    if (unmet.empty()) unmet = group_rules.misses(*node);
    if (!unmet.empty())
      ++out.constraint_filtered[std::string(unmet)];
    else if (const char* const dimension = model::exhausted_dimension(free, needs))
      ++out.dimension_exhausted[dimension];
    else
      return std::nullopt;
  }
  return out;
}

}  // namespace core::api
