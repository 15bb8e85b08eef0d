#include "core/agent/telemetry/client_metrics.hpp"

#include <algorithm>

#include "core/api/agent/metric_labels.hpp"
#include "core/describe/text.hpp"
#include "core/model/device_use.hpp"
#include "core/scheduler/capacity.hpp"
#include "core/scheduler/holdings.hpp"

namespace core::agent {
namespace {

using NodeGauges = std::map<std::string, std::int64_t>;

NodeGauges resource_gauges(const client::Client& client) {
  scheduler::Capacity used;
  std::int64_t max_memory = 0;
  for (const model::Allocation* const alloc : client.allocs()) {
    if (alloc->terminal()) continue;
    used += scheduler::used_by(alloc->allocated_resources);
    model::AllocatedResources at_limit = alloc->allocated_resources;
    for (auto& [name, task] : at_limit.tasks)
      task.memory.memory_mb = std::max(task.memory.memory_mb, task.memory.memory_max_mb);
    max_memory += scheduler::used_by(at_limit).memory_mb;
  }
  scheduler::Capacity left = scheduler::capacity_of(client.node());
  left -= used;
  return {{"allocated.cpu", used.cpu},          {"allocated.memory", used.memory_mb},
          {"allocated.max_memory", max_memory}, {"allocated.disk", used.disk_mb},
          {"unallocated.cpu", left.cpu},        {"unallocated.memory", left.memory_mb},
          {"unallocated.disk", left.disk_mb}};
}

void add_device_metrics(const client::Client& client, base::Metric::Labels labels, std::vector<base::Metric>& out) {
  const model::Node& node = client.node();
  if (node.node_resources.devices.empty()) return;
  scheduler::Holdings holdings(node);
  for (const model::Allocation* const alloc : client.allocs())
    if (!alloc->client_terminal()) holdings.add(alloc->allocated_resources);
  for (const model::NodeDeviceGroup& group : node.node_resources.devices) {
    NodeGauges gauges{{"allocated.devices", 0}, {"unallocated.devices", 0}, {"unhealthy.devices", 0}};
    for (const model::NodeDevice& device : group.instances) {
      if (holdings.holds(group, device.id))
        ++gauges["allocated.devices"];
      else if (device.healthy)
        ++gauges["unallocated.devices"];
      if (!device.healthy) ++gauges["unhealthy.devices"];
    }
    labels["device"] = model::device_name(group);
    for (const auto& [name, value] : gauges)
      out.push_back(base::Metric::gauge_of("client." + name, static_cast<double>(value), labels));
  }
}

std::string phase_of(const client::Client& client, const model::Allocation& alloc) {
  if (alloc.client_terminal()) return "terminal";
  if (alloc.client_status == model::ClientStatus::running) return "running";
  const client::AllocCounts counts = client.counts(alloc.id);
  if (counts.migrating) return "migrating";
  return counts.blocked ? "blocked" : "pending";
}

NodeGauges phase_gauges(const client::Client& client) {
  NodeGauges out;
  for (const std::string phase : {"blocked", "migrating", "pending", "running", "terminal"})
    out["allocations." + phase] = 0;
  for (const std::string phase : {"pending", "running", "dead"}) out["tasks." + phase] = 0;
  for (const model::Allocation* const alloc : client.allocs()) {
    ++out["allocations." + phase_of(client, *alloc)];
    for (const auto& [name, task] : alloc->task_states) ++out["tasks." + describe::text_of(task.state)];
  }
  return out;
}

void add_task_counters(const client::TaskCounts& counts, const base::Metric::Labels& labels,
                       std::vector<base::Metric>& out) {
  const auto add = [&](const std::string& name, std::uint32_t times) {
    out.push_back(base::Metric::counter_of("client.allocs." + name, times, labels));
  };
  add("running", counts.starts);
  add("restart", counts.restarts);
  add("oom_killed", counts.oom_kills);
  add("complete", counts.completions);
  add("failed", counts.failures);
}

// Maps a task start step to the name of Nomad's prestart hook.
std::string hook_name(std::string_view step) {
  if (step == "identities") return "identity";
  if (step == "payload") return "dispatch_payload";
  return step == "templates" ? "template" : std::string(step);
}

void add_hook_metrics(const client::Client& client, std::vector<base::Metric>& out) {
  base::Metric::Labels labels = api::node_labels(client.node());
  const std::string family = "client.task_hook.prestart.";
  for (const auto& [step, count] : client.step_counts()) {
    labels["hook_name"] = hook_name(step);
    out.push_back({base::Metric::Kind::sample, family + "elapsed", labels, count.elapsed});
    out.push_back(base::Metric::counter_of(family + "success", count.elapsed.count - count.failures, labels));
    out.push_back(base::Metric::counter_of(family + "failed", count.failures, labels));
  }
}

void add_dns_metrics(const client::Client& client, std::vector<base::Metric>& out) {
  const client::DnsCounts counts = client.dns_counts();
  if (!counts.enabled) return;
  base::Metric::Labels labels = api::node_labels(client.node());
  out.push_back(base::Metric::counter_of("client.dns.stale_answers", counts.stale_answers, labels));
  out.push_back(base::Metric::gauge_of("client.dns.services", static_cast<double>(counts.known_services), labels));
  out.push_back(base::Metric::gauge_of("client.dns.watches", static_cast<double>(counts.watched_services), labels));
  for (const auto& [result, count] : counts.queries) {
    labels["result"] = result;
    out.push_back(base::Metric::counter_of("client.dns.queries", count, labels));
  }
}

}  // namespace

std::vector<base::Metric> client_metrics(const client::Client& client, const telemetry::Config& config) {
  std::vector<base::Metric> out;
  const base::Metric::Labels labels = api::node_state_labels(client.node(), client.status().eligible);
  for (const NodeGauges& gauges : {resource_gauges(client), phase_gauges(client)})
    for (const auto& [name, value] : gauges)
      out.push_back(base::Metric::gauge_of("client." + name, static_cast<double>(value), labels));
  for (const model::Allocation* const alloc : client.allocs()) {
    const client::AllocCounts counts = client.counts(alloc->id);
    for (const auto& [task, of_task] : counts.tasks)
      add_task_counters(of_task, api::task_labels(*alloc, task, config), out);
  }
  add_device_metrics(client, labels, out);
  add_dns_metrics(client, out);
  if (config.hooks) add_hook_metrics(client, out);
  return out;
}

}  // namespace core::agent
