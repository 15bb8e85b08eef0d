#include "simulator/rules/cluster/node_state.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace simulator::checkers {
namespace {

// A client needs a descriptor to connect, and large packets to register.
bool can_talk(const Cluster& cluster, NodeId client) {
  for (NodeId server = 0; server < cluster.servers(); ++server)
    if (cluster.world().network().link(client, server).largest_packet != 0) return false;
  return !cluster.world().disk(client).faults().no_descriptors;
}

}  // namespace

NodeState::NodeState(const Cluster& cluster, std::size_t region, const Heartbeats& heartbeats) : region_(region) {
  for (const NodeId node : cluster.client_nodes())
    if (cluster.region_of(node) == region) clients_.push_back({node, Client::Is::unknown, {}});
  const core::Duration by_rate{
      static_cast<std::int64_t>(static_cast<double>(clients_.size()) / heartbeats.max_per_second * 1e9)};
  // A time to live is drawn from one to two times the base; then the report has to be committed, and a client that
  // was refused tries again after a while.
  const core::Duration slack = std::chrono::seconds(45);
  patience_ = 2 * std::max(heartbeats.min_ttl, by_rate) + heartbeats.grace + slack;
  failover_ = std::max(heartbeats.failover_ttl + slack, patience_);
}

void NodeState::note(Client& client, Client::Is is, TrueTime at) const {
  if (client.is == is) return;
  client.is = is;
  client.since = at;
}

void NodeState::look_for_down_nodes(const core::state::State& state) {
  const std::uint64_t index = state.table_index(core::state::Table::nodes);
  if (std::exchange(nodes_index_, index) == index) return;
  is_any_down_ = false;
  state.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    is_any_down_ = node->status == core::model::NodeStatus::down;
    return !is_any_down_;
  });
}

// After a restore the leader begins as after an election, and the saved state may have any node down.
std::optional<std::string> NodeState::committed(const Commit& commit) {
  const auto* const restore =
      commit.command ? core::base::get_if<core::state::RestoreSnapshot>(commit.command) : nullptr;
  if (restore != nullptr && restore->last) led_since_ = commit.sight.at;
  return std::nullopt;
}

std::optional<std::string> NodeState::at_intervals(const Round& round) {
  const Cluster& cluster = round.cluster;
  const io_sim::World& world = cluster.world();
  const auto leader = cluster.established_leader(region_);
  const core::raft::Term term = leader ? cluster.server(*leader)->raft()->term() : core::raft::Term{};
  if (leader != leader_ || term != term_ || !leader || world.is_paused(*leader)) led_since_ = round.at;
  if (leader != leader_ || term != term_) nodes_index_.reset();
  leader_ = leader;
  term_ = term;
  const core::state::State* const state = leader ? &cluster.server(*leader)->state() : nullptr;
  // Before that judge() accuses nobody.
  if (leader && round.at - led_since_ > patience_) look_for_down_nodes(*state);
  const bool has_cuts = world.network().cuts() != 0;
  std::optional<std::string> wrong;
  for (Client& client : clients_) {
    const NodeId node = client.node;
    // A client may speak to any server, and that one to the leader: well is who has no faults around.
    // One that is leaving says itself that it is down.
    const bool reachable = !has_cuts && !world.is_paused(node) && world.lag(node) == core::Duration{} &&
                           !cluster.has_left(node) && !cluster.is_outside(node) && can_talk(cluster, node);
    // Between two looks it may have been up, or have left and returned.
    if (std::exchange(client.life, world.life(node)) != world.life(node)) client.since = round.at;
    note(client, !world.is_up(node) ? Client::Is::gone : reachable ? Client::Is::well : Client::Is::unknown, round.at);
    if (leader && !wrong) wrong = judge(round, client, *state);
  }
  return wrong;
}

std::optional<std::string> NodeState::judge(const Round& round, const Client& client,
                                            const core::state::State& state) const {
  if (excused("the client has a fault", client.is == Client::Is::unknown)) return std::nullopt;
  const core::Duration passed = std::min(round.at - client.since, round.at - led_since_);
  const bool gone = client.is == Client::Is::gone;
  if (passed <= (gone ? failover_ : patience_)) return std::nullopt;
  const auto seconds = passed.count() / 1'000'000'000;
  if (!gone) {
    if (!is_any_down_) return std::nullopt;
    const core::agent::Agent* const agent = round.cluster.agent(client.node);
    const auto held = agent != nullptr && agent->client() != nullptr ? state.node(agent->client()->node().id) : nullptr;
    if (held == nullptr || judged(held->status != core::model::NodeStatus::down)) return std::nullopt;
    return fmt::format("{} has been healthy for at least {} s under one leader but is marked down", held->name,
                       seconds);
  }
  // It has no id to be found by, and may have had several, each with a disk.
  std::optional<std::string> wrong;
  state.nodes("", [&](const core::state::Ref<core::model::Node>& one) {
    if (one->name == round.cluster.name(client.node) && judged(one->status == core::model::NodeStatus::ready))
      wrong = fmt::format("{} has been down for at least {} s but is marked ready", one->name, seconds);
    return !wrong;
  });
  return wrong;
}

}  // namespace simulator::checkers
