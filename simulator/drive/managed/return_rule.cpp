#include "simulator/drive/managed/return_rule.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include "simulator/rules/judging.hpp"
#include "simulator/rules/sound.hpp"

namespace simulator {
namespace {

constexpr core::Duration time_to_return = std::chrono::minutes(1);
constexpr core::Duration time_to_learn_address = std::chrono::seconds(15);
constexpr core::Duration leader_answer_lasts = std::chrono::seconds(3);

// A label of a disk, so that an older copy of it knows less.
constexpr std::string_view knows_label = "knows a server at ";

std::string knows_label_of(const std::string& ip) { return fmt::format("{}{}", knows_label, ip); }

bool has_network_fault(const io_sim::World& world) {
  for (NodeId from = 0; from < world.node_count(); ++from)
    for (NodeId to = 0; to < world.node_count(); ++to)
      if (!checkers::is_sound(world.network().link(from, to), std::chrono::seconds(1))) return true;
  return world.network().cuts() != 0;
}

}  // namespace

ReturnRule::ReturnRule(ManagedScene& scene, GenerationRule& generations)
    : scene_(scene), generations_(generations), seen_(scene.cluster.size()) {}

void ReturnRule::joined(NodeId node) {
  auto& labels = scene_.world.disk(node).labels;
  std::erase_if(labels, [](const auto& label) { return label.first.starts_with(knows_label); });
  seen_[node] = {.since = scene_.world.now(), .due_since = scene_.world.now()};
  const core::trust::Credentials own = scene_.machines.credentials(node).value();
  for (const core::trust::TrustedServer& server : own.servers) {
    const std::string ip = core::Address::parse(server.rpc_address).value().ip_text();
    labels[knows_label_of(ip)] = "";
    seen_[node].join_addresses.insert(ip);
  }
}

void ReturnRule::ask_for_leader(NodeId node) {
  const auto answered = [this, node, life = scene_.world.life(node), met = generations_.newest_met(node)](
                            std::uint16_t status, const std::string& body) {
    if (status != 200 || scene_.world.life(node) != life) return;
    const auto address = core::Address::parse(std::string(boost::json::parse(body).as_string()));
    Seen& seen = seen_[node];
    seen.named = address ? scene_.world.node_at(*address) : std::nullopt;
    seen.named_in_life = life;
    seen.named_at = scene_.world.now();
    if (seen.named) generations_.judge_leader(node, met, *seen.named);
  };
  scene_.ask(node, "GET", "/v1/status/leader", "", leader_answer_lasts, answered);
}

std::string ReturnRule::find_why_out(NodeId node, NodeId leader) const {
  const core::agent::Agent* const agent = scene_.cluster.agent(node);
  const core::server::Server& leading = *scene_.cluster.server(leader);
  const Seen& seen = seen_[node];
  if (agent == nullptr) return "its agent does not run";
  const auto at = [&](std::uint16_t port) { return scene_.world.address(node, port).text(); };
  const auto member = ManagedScene::member_named(leading.state(), scene_.cluster.name(node));
  if (member == nullptr || member->leaving) return "it is not a member";
  // Without its server, a machine that is no client runs nothing.
  if (agent->server() == nullptr && agent->client() == nullptr) return "it is superseded";
  if (seen.named != leader || seen.named_in_life != scene_.world.life(node) ||
      scene_.world.now() - seen.named_at > leader_answer_lasts)
    return "its API does not name the leader";
  if (scene_.cluster.is_outside(node)) return "it does not follow the current generation";
  if (agent->client() != nullptr) {
    const auto row = leading.state().node(agent->client()->node().id);
    if (row == nullptr || row->status != core::model::NodeStatus::ready) return "its node is not ready";
    if (row->http_addr != at(io_sim::World::http_port)) return "its node has the address " + row->http_addr;
  }
  if (agent->server() == nullptr)
    return member->server && !scene_.machines.is_superseded(node) ? "its server does not run" : "";
  const core::server::Server* const server = scene_.cluster.server(node);
  if (server == nullptr) return "its server runs another generation";
  const core::raft::Server* const peer = leading.raft()->configuration().find(server->id());
  if (peer == nullptr || !leading.raft()->configuration().is_voter(server->id())) return "its server is not a voter";
  if (peer->address != at(io_sim::World::rpc_port)) return "Raft has its server at " + std::string(peer->address);
  if (server->raft() == nullptr || server->raft()->leader() != leading.id()) return "its server follows no leader";
  if (member->rpc_address != peer->address) return "the cluster gives out its address as " + member->rpc_address;
  return "";
}

ReturnRule::Obstacle ReturnRule::find_obstacle(NodeId node, NodeId leader) const {
  const core::state::State& state = scene_.cluster.server(leader)->state();
  const auto own = scene_.machines.credentials(node);
  const auto member = own ? state.row<core::state::ClusterMembers>(own->key_id) : nullptr;
  if (member == nullptr || member->leaving ||
      (scene_.machines.had_twin(node) && scene_.machines.is_marked_as_copy(node)))
    return Obstacle::not_a_member;
  if (scene_.machines.is_marked_as_older(node) &&
      (scene_.machines.had_twin(node) || scene_.world.disk(node).labels.contains(put_back_label)))
    return Obstacle::older_copy;
  // After a restore from an old backup, the machine may know better than the cluster.
  const std::string& shown = scene_.world.certificate(leader);
  const std::string key_id = scene_.peer_of(shown).key_id;
  if (generations_.newest_met(node) > scene_.machines.generations().back().number ||
      own->newest_generation > scene_.machines.generations().back().number ||
      std::ranges::count(own->revoked, key_id) != 0 ||
      (std::ranges::count(own->servers, key_id, &core::trust::TrustedServer::key_id) == 0 &&
       !scene_.verifies(shown, own->authorities)))
    return Obstacle::distrust;
  if (member->server && member->rpc_address == scene_.world.address(node, io_sim::World::rpc_port).text())
    return Obstacle::none;
  for (NodeId server = 0; server < scene_.cluster.servers(); ++server)
    if ((server == leader || (server != node && why_out(server).empty() && scene_.cluster.server(server) != nullptr)) &&
        (server == node || scene_.world.disk(node).labels.contains(knows_label_of(scene_.cluster.plan(server).ip))))
      return Obstacle::none;
  // The leader tells its own address to a node whose address it has.
  const core::agent::Agent* const agent = scene_.cluster.agent(node);
  const core::client::Client* const client = agent != nullptr ? agent->client() : nullptr;
  const auto row = client != nullptr && !member->server ? state.node(client->node().id) : nullptr;
  const bool is_told = row != nullptr && row->http_addr == scene_.world.address(node, io_sim::World::http_port).text();
  // Only its CAs can verify that hint.
  return is_told && scene_.verifies(shown, own->authorities) ? Obstacle::none : Obstacle::no_address;
}

// A machine forgets at once what the cluster has dropped.
void ReturnRule::learn_addresses(NodeId node) {
  auto& labels = scene_.world.disk(node).labels;
  std::set<std::string> current;
  bool has_join_address = false;
  for (NodeId server = 0; server < scene_.cluster.servers(); ++server) {
    if (!why_out(server).empty() || scene_.cluster.server(server) == nullptr) continue;
    const std::string label = knows_label_of(scene_.cluster.plan(server).ip);
    current.insert(label);
    has_join_address = has_join_address || seen_[node].join_addresses.contains(scene_.cluster.plan(server).ip);
    if (std::min({unchanged_for(node), unchanged_for(server), calm_for()}) >= time_to_learn_address) labels[label] = "";
  }
  std::erase_if(labels,
                [&](const auto& one) { return one.first.starts_with(knows_label) && !current.contains(one.first); });
  if (!has_join_address && !current.empty() && !std::exchange(seen_[node].join_addresses, {}).empty())
    scene_.coverage.reached("a machine outlived all server addresses of its join");
}

void ReturnRule::judge(NodeId node) {
  const Judging judging("RETURN");
  const ManagedMachines& machines = scene_.machines;
  Seen& seen = seen_[node];
  const bool is_idle = !scene_.cluster.is_client(node) && machines.is_superseded(node);
  if (seen.why_out.empty() || is_idle || scene_.cluster.has_left(node) || machines.is_copy(node) ||
      machines.is_drill(node) || seen.obstacle != Obstacle::none ||
      excused("the machine has a fault", !machines.is_in_service(node) || !scene_.is_sound(node)) ||
      excused("a copy with its machine ID exists", machines.has_twin(node)))
    seen.due_since = scene_.world.now();
  else if (judged(std::min(scene_.world.now() - seen.due_since, calm_for()) > time_to_return))
    scene_.fail("RETURN", fmt::format("{} has been able to reach a server for a minute, but {}",
                                      scene_.cluster.name(node), seen.why_out));
}

void ReturnRule::look() {
  const TrueTime now = scene_.world.now();
  const auto leader = scene_.cluster.established_leader();
  const auto before = std::exchange(leadership_, std::nullopt);
  if (leader)
    leadership_.emplace(*leader, scene_.cluster.server(*leader)->raft()->term(), scene_.machines.generations().size());
  if (!leader || leadership_ != before || scene_.world.is_paused(*leader) || !scene_.is_sound(*leader) ||
      has_network_fault(scene_.world))
    calm_since_ = now;
  for (NodeId node = 0; node < seen_.size(); ++node) {
    Seen& seen = seen_[node];
    std::string why = leader ? find_why_out(node, *leader) : "there is no leader";
    const bool has_restarted =
        why.empty() && std::exchange(seen.life, scene_.world.life(node)) != scene_.world.life(node);
    if (why.empty() != seen.why_out.empty() || has_restarted) seen.since = now;
    seen.why_out = std::move(why);
    if (scene_.world.is_up(node)) ask_for_leader(node);
  }
  for (NodeId node = 0; leader && node < seen_.size(); ++node) {
    const bool is_in = why_out(node).empty();
    seen_[node].obstacle = is_in || scene_.cluster.has_left(node) ? Obstacle::none : find_obstacle(node, *leader);
    if (is_in && scene_.is_sound(node)) learn_addresses(node);
    if (is_in && scene_.cluster.server(node) != nullptr) {
      if (scene_.machines.has_moved(node)) scene_.coverage.reached("a server voted at a new address");
      scene_.machines.note_followed(node);
    }
    if (is_in && unchanged_for(node) > time_to_learn_address) scene_.machines.set_had_twin(node, false);
    judge(node);
  }
}

}  // namespace simulator
