#include "simulator/rules/cluster/node_identities.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/crypto/token.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/wrapping.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

constexpr std::size_t clients_a_round = 32;
constexpr std::size_t enough_heartbeats = 3;  // the first response may already have been in flight

// Parses the identity's claims. The signature is not verified here, because the servers verify it.
std::optional<core::keyring::NodeIdentity> parse_identity_claims(const std::string& text) {
  const auto token = core::crypto::parse_token(text);
  if (!token) return std::nullopt;
  const auto claim = [&](const char* name) {
    const auto* const found = token->claims.if_contains(name);
    return found != nullptr && found->is_string() ? std::string(found->get_string()) : "";
  };
  core::keyring::NodeIdentity out{.node_id = claim("nomad_node_id"),
                                  .node_pool = claim("nomad_node_pool"),
                                  .node_class = claim("nomad_node_class"),
                                  .datacenter = claim("nomad_node_datacenter"),
                                  .key_id = token->key_id,
                                  .ends = {}};
  if (const auto* const ends = token->claims.if_contains("exp"))
    out.ends = core::WallTime{ends->get_int64() * 1'000'000'000};
  return out;
}

}  // namespace

NodeIdentities::NodeIdentities(const Cluster& cluster, std::size_t region, coverage::Coverage& coverage)
    : region_(region), coverage_(coverage) {
  for (const NodeId node : cluster.client_nodes())
    if (cluster.region_of(node) == region) clients_.push_back({.node = node});
}

std::optional<std::string> NodeIdentities::at_intervals(const Round& round) {
  const auto leader = round.cluster.established_leader(region_);
  const core::raft::Term term = leader ? round.cluster.server(*leader)->raft()->term() : core::raft::Term{};
  const bool same = leader == std::exchange(leader_, leader) && term == std::exchange(term_, term);
  if (!same)
    for (Client& client : clients_) client.is_due = false;
  if (!leader || clients_.empty()) return std::nullopt;
  std::optional<std::string> wrong;
  for (std::size_t count = std::min(clients_a_round, clients_.size()); count > 0 && !wrong; --count) {
    next_ = (next_ + 1) % clients_.size();
    wrong = look_at(round, clients_[next_], *leader);
  }
  return wrong;
}

std::optional<std::string> NodeIdentities::look_at(const Round& round, Client& client, NodeId leader) {
  const core::agent::Agent* const agent = round.cluster.agent(client.node);
  const core::client::Client* const part = agent == nullptr ? nullptr : agent->client();
  const core::state::State& state = round.cluster.server(leader)->state();
  const auto node = part == nullptr ? nullptr : state.node(part->node().id);
  if (node == nullptr || core::keyring::usable_key(state, core::keyring::active_key(state)) == nullptr) {
    client.is_due = false;
    return std::nullopt;
  }
  if (part->identity() != client.token) {
    if (client.identity && !part->identity().empty()) coverage_.reached("a node's identity was renewed");
    client.token = part->identity();
    client.identity = parse_identity_claims(client.token);
    client.is_due = false;
  }
  const core::WallTime now = round.cluster.world().clock_reading(leader).wall;
  if (client.identity && !core::keyring::is_renewal_due(state, *client.identity, *node, now)) {
    client.is_due = false;
    return std::nullopt;
  }
  const core::Instant last = part->status().last_heartbeat;
  if (!std::exchange(client.is_due, true))
    client.heartbeats = 0;
  else if (last != client.last_heartbeat)
    ++client.heartbeats;
  client.last_heartbeat = last;
  if (judged(client.heartbeats < enough_heartbeats)) return std::nullopt;
  return fmt::format("{} {}, even after {} successful heartbeats", round.cluster.name(client.node),
                     client.identity ? "has an identity that is due to be renewed" : "has no identity",
                     client.heartbeats);
}

}  // namespace simulator::checkers
