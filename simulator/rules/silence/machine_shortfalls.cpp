#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "core/state/arrivals.hpp"
#include "simulator/rules/silence/shortfall.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::checkers {
namespace {

bool meets_leader(const RegionSight& region, NodeId machine) {
  const io_sim::Network& network = region.cluster.world().network();
  return machine == region.leader ||
         (network.reaches(machine, region.leader) && network.reaches(region.leader, machine));
}

// How the leader knows a machine.
struct Membership {
  const core::model::Node* node = nullptr;  // the newest with its name
  bool is_peer = false;
  const core::model::ClusterMember* member = nullptr;  // of a managed cluster
};

std::map<NodeId, Membership> memberships_in(const RegionSight& region) {
  const Cluster& cluster = region.cluster;
  std::map<NodeId, Membership> out;
  region.state.nodes("", [&](const auto& node) {
    if (const auto machine = cluster.find(node->name))
      if (auto& known = out[*machine].node; known == nullptr || known->create_index < node->create_index)
        known = node.get();
    return true;
  });
  for (const core::raft::Server& peer : cluster.server(region.leader)->raft()->configuration().servers)
    if (const auto address = core::Address::parse(peer.address))
      if (const auto machine = cluster.world().node_at(*address)) out[*machine].is_peer = true;
  region.state.rows<core::state::ClusterMembers>("", [&](const auto& member) {
    if (const auto machine = cluster.find(member->name)) out[*machine].member = member.get();
    return true;
  });
  return out;
}

// To the servers, a copy of a machine's disk with the same machine ID is that machine at a new address.
bool runs_on_copy(const RegionSight& region, NodeId machine, const core::model::Node& node) {
  const io_sim::World& world = region.cluster.world();
  const auto address = core::Address::parse(node.http_addr);
  const auto other = address ? world.node_at(*address) : std::nullopt;
  if (!other || *other == machine || !world.is_up(*other) || !is_reachable(region.cluster, *other)) return false;
  const auto* const agent = region.cluster.agent(*other);
  return agent != nullptr && agent->client() != nullptr && agent->client()->node().id == node.id;
}

std::string_view absence_of(const RegionSight& region, NodeId machine, const Membership& known) {
  const Cluster& cluster = region.cluster;
  const io_sim::World& world = cluster.world();
  if (!world.is_up(machine)) return "has no running agent";
  if (world.is_paused(machine)) return "is paused";
  if (known.is_peer ? !meets_leader(region, machine) : !is_reachable(cluster, machine)) return "is cut off";
  if (known.member == nullptr) return "";
  if (known.member->server) return known.is_peer ? "" : "is a member, but not a Raft peer";
  return known.node != nullptr ? "" : "is a member, but has no node";
}

}  // namespace

void add_machine(const RegionSight& region, NodeId machine, Shortfall& out) {
  const io_sim::World& world = region.cluster.world();
  out.machines.push_back(machine);
  out.milestones.push_back(fmt::format("agent {} {} {}", machine, world.life(machine), world.runs_since(machine).ns));
  if (!meets_leader(region, machine))
    out.milestones.push_back(fmt::format("cuts {}", world.network().cuts_changed_at().ns));
}

std::vector<Shortfall> shortfalls_of_machines(const RegionSight& region) {
  const Cluster& cluster = region.cluster;
  std::vector<Shortfall> out;
  for (const auto& [machine, known] : memberships_in(region)) {
    if (cluster.has_left(machine) || cluster.region_of(machine) != cluster.region_of(region.leader)) continue;
    const std::string_view absence = absence_of(region, machine, known);
    if (absence.empty()) continue;
    Shortfall& one = out.emplace_back("machine " + cluster.name(machine), std::string(absence));
    add_machine(region, machine, one);
    // Operators drain a node before a planned shutdown.
    if (!known.is_peer && known.node != nullptr &&
        known.node->scheduling_eligibility != core::model::Eligibility::eligible)
      one.waived = "the node is ineligible";
    if (!known.is_peer && known.node != nullptr && core::state::is_awaited(*known.node))
      one.waived = "the node is still in the cluster whose state was imported";
    if (!known.is_peer && known.node != nullptr && runs_on_copy(region, machine, *known.node))
      one.waived = "a copy of the machine runs as its node";
  }
  return out;
}

}  // namespace simulator::checkers
