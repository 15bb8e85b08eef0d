#include "simulator/rules/cluster/node_facts.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace simulator::checkers {
namespace {

template <class... Actions>
bool scenario_has(const Scenario& scenario) {
  const auto is_one = [](const auto& entry) { return (core::base::holds_alternative<Actions>(entry.action) || ...); };
  return std::ranges::any_of(scenario.timeline, is_one) || std::ranges::any_of(scenario.nemeses, is_one);
}

bool has_network(const core::model::Node& node, const std::string& alias, const std::string& ip) {
  return std::ranges::any_of(node.node_resources.node_networks, [&](const core::model::NodeNetwork& network) {
    return std::ranges::any_of(network.addresses,
                               [&](const auto& one) { return one.alias == alias && one.address == ip; });
  });
}

bool has_volumes(const core::model::Node& node, const agent::config::ClientConfig& client) {
  return std::ranges::all_of(client.host_volume, [&](const auto& configured) {
    const auto found = node.host_volumes.find(configured.first);
    return found != node.host_volumes.end() && found->second.path == configured.second.path &&
           found->second.read_only == configured.second.read_only;
  });
}

// Returns the name of a node property that is wrong, or an empty string.
std::string_view mismatched_property(const core::model::Node& node, const NodePlan& plan) {
  const agent::config::ClientConfig& client = plan.config->client;
  const auto& has = node.node_resources;
  const auto& keeps = node.reserved_resources;
  const auto is = [](std::int64_t told, std::int32_t configured, std::uint64_t found) {
    return configured > 0 ? told == configured : std::cmp_equal(told, found);
  };
  const auto says = [&](const char* name, const std::string& value) {
    const auto found = node.attributes.find(name);
    return (found == node.attributes.end() ? "" : found->second) == value;
  };
  const bool has_all_cores = has.cpu.reservable_cpu_cores.size() == plan.machinery.cpu_cores;
  const std::vector<std::pair<std::string_view, bool>> facts{
      {"datacenter", node.datacenter == plan.config->datacenter},
      {"class or pool", node.node_class == client.node_class && node.node_pool == client.node_pool},
      {"metadata", std::ranges::includes(node.meta, core::base::TextMap(client.meta))},
      {"address", node.http_addr.starts_with(plan.ip + ':') && says("unique.advertise.address", node.http_addr) &&
                      says("unique.network.ip-address", plan.ip) && has_network(node, "default", plan.ip)},
      {"processor", is(has.cpu.cpu_shares, client.cpu_total_compute, plan.machinery.cpu_mhz) &&
                        has.cpu.total_cpu_cores == plan.machinery.cpu_cores},
      {"cores", (has_all_cores || !client.reservable_cores.empty()) &&
                    keeps.cpu.reserved_cpu_cores.empty() == client.reserved.cores.empty()},
      {"memory", is(has.memory.memory_mb, client.memory_total_mb, plan.machinery.memory_mb)},
      {"disk", is(has.disk.disk_mb, client.disk_free_mb, plan.machinery.disk_mb)},
      {"reserved resources",
       keeps.memory.memory_mb == client.reserved.memory && keeps.disk.disk_mb == client.reserved.disk &&
           (client.reserved.cores.empty() ? keeps.cpu.cpu_shares == client.reserved.cpu : keeps.cpu.cpu_shares > 0)},
      {"ports", has.min_dynamic_port == client.min_dynamic_port && has.max_dynamic_port == client.max_dynamic_port &&
                    keeps.networks.reserved_host_ports == client.reserved.reserved_ports},
      {"service discovery", says("nomad.service_discovery", client.nomad_service_discovery ? "true" : "")},
      {"host volumes", has_volumes(node, client)},
      {"computed class", !node.computed_class.empty()}};
  const auto untrue = std::ranges::find(facts, false, &std::pair<std::string_view, bool>::second);
  return untrue == facts.end() ? "" : untrue->first;
}

}  // namespace

NodeFacts::NodeFacts(const Cluster& cluster, const Scenario& scenario)
    : cluster_(cluster),
      keeps_data_(!scenario_has<Reformat, Replace, Clone, RemoveData, DiskCorrupt, Backup>(scenario) &&
                  scenario.disks.lost.high == 0 && scenario.disks.misdirected.high == 0 &&
                  scenario.disks.corrupt.high == 0),
      keeps_settings_(!scenario_has<Upgrade, Reload, Clone>(scenario)) {}

std::optional<std::string> NodeFacts::committed(const Commit& commit) {
  const auto* const registered =
      commit.command == nullptr ? nullptr : core::base::get_if<core::state::RegisterNode>(commit.command);
  if (registered == nullptr) return std::nullopt;
  const core::model::Node& node = registered->node;
  const auto [known, is_first] = ids_.try_emplace(node.name, node.id);
  if (!is_first && known->second == node.id) return std::nullopt;
  const auto client = cluster_.find(node.name);
  if (!client) return fmt::format("a node registered as {}, but no client has that name", node.name);
  if (!is_first && keeps_data_ && !cluster_.was_replaced(*client))
    return fmt::format("{} registered with a new ID although it kept its data", node.name);
  const std::string_view untrue = is_first && keeps_settings_ ? mismatched_property(node, cluster_.plan(*client)) : "";
  if (judged(untrue.empty())) return std::nullopt;
  return fmt::format("the registration of {} does not match its machine and configuration: wrong {}", node.name,
                     untrue);
}

}  // namespace simulator::checkers
