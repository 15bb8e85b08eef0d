// Implements /v1/nodes/topology, which returns each node's capacity and the jobs that use it.
#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>

#include "core/api/nodes/node_address.hpp"
#include "core/api/overview/routes.hpp"
#include "core/describe/json.hpp"
#include "core/model/device_use.hpp"
#include "core/scheduler/holdings.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_jobs_on_node = 12;

/// The resources reserved on a node by the live allocations of one job, or of all jobs.
struct NodeShare {
  std::string_view namespace_;
  std::string_view job_id;
  std::int64_t allocs = 0;
  std::int64_t cpu = 0;
  std::int64_t memory_mb = 0;
  std::size_t devices = 0;

  void add(const model::Allocation& alloc) {
    ++allocs;
    devices += model::device_count(alloc.allocated_resources);
    for (const auto& [name, task] : alloc.allocated_resources.tasks) {
      cpu += task.cpu.cpu_shares;
      memory_mb += task.memory.memory_mb;
    }
  }
};

/// Returns up to max_jobs_on_node shares. Jobs whose IDs contain the text in `first` are listed before the others, and
/// each part is sorted by memory, largest first.
boost::json::array largest_shares_json(std::vector<NodeShare> shares, const std::string& first) {
  std::ranges::stable_sort(
      shares, {}, [&](const NodeShare& one) { return std::pair(!one.job_id.contains(first), -one.memory_mb); });
  shares.resize(std::min(shares.size(), max_jobs_on_node));
  boost::json::array out;
  for (const NodeShare& share : shares) {
    out.push_back(boost::json::object{{"ID", share.job_id},
                                      {"Namespace", share.namespace_},
                                      {"Allocations", share.allocs},
                                      {"CPU", share.cpu},
                                      {"MemoryMB", share.memory_mb}});
    if (share.devices > 0) out.back().get_object()["Devices"] = share.devices;
  }
  return out;
}

/// Orders nodes by how much attention they need, lowest first.
int attention_rank(const model::Node& node) {
  if (node.status == model::NodeStatus::down) return 0;
  if (node.status == model::NodeStatus::disconnected) return 1;
  if (node.drain_strategy) return 2;
  return node.ready() ? 4 : 3;
}

std::int64_t rounded_percent(std::int64_t part, std::int64_t whole) {
  return whole > 0 ? (100 * part + whole / 2) / whole : 0;
}

/// `text` is a part of a job's ID, or a whole ID followed by "@" and the namespace.
bool is_highlighted(const model::Allocation& alloc, std::string_view text) {
  const std::size_t at = text.rfind('@');
  return alloc.job_id.contains(text) || (at != std::string_view::npos && alloc.job_id == text.substr(0, at) &&
                                         alloc.namespace_ == text.substr(at + 1));
}

/// The parameters that decide which fields a row has.
struct TopologyFields {
  explicit TopologyFields(const Query& query)
      : with_jobs(query.flag("jobs")),
        with_meta(query.flag("meta") || query.get("filter").contains("Meta") || query.get("sort").contains("Meta")),
        with_volumes(query.get("filter").contains("HostVolumes")),
        first(query.get("first")),
        highlight(query.get("highlight")) {}

  bool with_jobs;
  bool with_meta;
  bool with_volumes;
  std::string first;
  std::string highlight;
};

boost::json::object node_identity_json(const model::Node& node, const TopologyFields& fields) {
  const auto version = node.attributes.find("nomad.version");
  boost::json::object out{{"ID", node.id},
                          {"Name", node.name},
                          {"Address", node_address(node)},
                          {"Version", version != node.attributes.end() ? version->second : ""},
                          {"Datacenter", node.datacenter},
                          {"NodePool", node.node_pool},
                          {"NodeClass", node.node_class},
                          {"Status", describe::to_json(node.status)},
                          {"StatusUpdatedAt", node.status_updated_at},
                          {"Drain", node.drain_strategy.has_value()},
                          {"SchedulingEligibility", describe::to_json(node.scheduling_eligibility)},
                          {"Rank", attention_rank(node)},
                          {"CreateIndex", node.create_index}};
  if (fields.with_meta) {
    boost::json::object& meta = out["Meta"].emplace_object();
    for (const auto& [key, value] : node.meta) meta[key] = value;
  }
  if (fields.with_volumes) {
    boost::json::array& names = out["HostVolumes"].emplace_array();
    for (const auto& [name, volume] : node.host_volumes) names.emplace_back(name);
  }
  return out;
}

/// A device is free if it is healthy and no allocation holds it, not even one that is stopping.
void add_device_counts(const Call& call, const model::Node& node, boost::json::object& out) {
  scheduler::Holdings holdings(node);
  call.state().live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->client_terminal()) holdings.add(alloc->allocated_resources);
    return call.budget.spend(200);
  });
  std::size_t all = 0;
  std::size_t free = 0;
  for (const model::NodeDeviceGroup& group : node.node_resources.devices) {
    all += group.instances.size();
    for (const model::NodeDevice& device : group.instances)
      if (device.healthy && !holdings.holds(group, device.id)) ++free;
  }
  call.budget.spend(20 * all);
  out.insert({{"Devices", all}, {"FreeDevices", free}});
}

boost::json::value node_topology_json(const Call& call, const model::Node& node, const TopologyFields& fields) {
  NodeShare total;
  std::int64_t highlighted = 0;
  std::map<std::pair<std::string_view, std::string_view>, NodeShare> by_job;
  call.state().live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->terminal()) return spend_on_row(call.budget);
    total.add(*alloc);
    if (!fields.highlight.empty() && is_highlighted(*alloc, fields.highlight) && call.may_see(alloc->namespace_))
      ++highlighted;
    if (fields.with_jobs && call.may_see(alloc->namespace_))
      by_job.try_emplace({alloc->namespace_, alloc->job_id}, NodeShare{alloc->namespace_, alloc->job_id})
          .first->second.add(*alloc);
    return call.budget.spend(100);
  });
  std::vector<NodeShare> shares;
  shares.reserve(by_job.size());
  for (const auto& [key, share] : by_job) shares.push_back(share);
  const std::int64_t cpu = node.node_resources.cpu.cpu_shares - node.reserved_resources.cpu.cpu_shares;
  const std::int64_t memory_mb = node.node_resources.memory.memory_mb - node.reserved_resources.memory.memory_mb;
  boost::json::object out = node_identity_json(node, fields);
  out.insert({{"CPU", cpu},
              {"MemoryMB", memory_mb},
              {"AllocatedCPU", total.cpu},
              {"AllocatedMemoryMB", total.memory_mb},
              {"CPUShare", rounded_percent(total.cpu, cpu)},
              {"MemoryShare", rounded_percent(total.memory_mb, memory_mb)},
              {"Allocations", total.allocs},
              {"JobCount", by_job.size()},
              {"Jobs", largest_shares_json(std::move(shares), fields.first)}});
  if (!node.node_resources.devices.empty()) add_device_counts(call, node, out);
  if (!fields.highlight.empty()) out["Highlighted"] = highlighted;
  return out;
}

}  // namespace

Outcome nodes_topology(Call& call) {
  auto page = Page::of(call);
  if (!page) return page.error();
  const TopologyFields fields(call.query);
  const std::uint64_t index = std::max(index_of(call, state::Table::nodes), index_of(call, state::Table::allocs));
  return read(call, index, {everything(state::Table::nodes), everything(state::Table::allocs)}, [&] {
    // Sort by datacenter and name.
    std::vector<std::pair<std::string, state::Ref<model::Node>>> nodes;
    call.state().nodes("", [&](const state::Ref<model::Node>& node) {
      nodes.emplace_back(node->datacenter + " " + node->name + " " + node->id, node);
      return call.budget.spend(200, 256);
    });
    std::ranges::sort(nodes, {}, [](const auto& entry) { return std::string_view(entry.first); });
    for (const auto& entry : nodes)
      page->add(*entry.second, entry.first, entry.second->create_index,
                [&call, &fields, node = entry.second] { return node_topology_json(call, *node, fields); });
    return page->answer(call);
  });
}

}  // namespace core::api
