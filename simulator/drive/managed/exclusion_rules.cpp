#include "simulator/drive/managed/exclusion_rules.hpp"

#include <fmt/format.h>
#include "simulator/rules/judging.hpp"

namespace simulator {

constexpr core::Duration time_to_exclude = std::chrono::minutes(1);

ExclusionRules::ExclusionRules(ManagedScene& scene, ReturnRule& returns) : scene_(scene), returns_(returns) {
  scene_.world.watch(this);
}

void ExclusionRules::handled(NodeId node, TrueTime /*at*/, const core::world::Event& /*event*/,
                             const core::world::Effects& /*effects*/) {
  const core::server::Server* const server = scene_.machines.has_moved(node) ? scene_.any_server(node) : nullptr;
  if (server == nullptr) return;
  const core::raft::Raft& raft = *server->raft();
  const core::raft::Configuration& peers = raft.configuration();
  const core::raft::Server* const own = peers.find(server->id());
  if (own == nullptr || own->address == scene_.world.address(node, io_sim::World::rpc_port).text()) return;
  Moved& moved = moved_[node];
  if (moved.life != scene_.world.life(node)) moved = {scene_.world.life(node), raft.term()};
  moved.has_known_leader = moved.has_known_leader || (raft.leader() && !raft.is_leader());
  for (NodeId other = 0; other < scene_.cluster.servers(); ++other)
    if (scene_.any_server(other) != nullptr && scene_.world.network().reaches(other, node))
      moved.reached.insert(scene_.any_server(other)->id());
  const auto is_unheard = [&](const core::raft::Server& peer) {
    return peers.is_voter(peer.id) && !moved.reached.contains(peer.id);
  };
  if (!moved.has_known_leader && std::ranges::any_of(peers.servers, is_unheard) &&
      judged(raft.term() > moved.first_term && raft.vote(), "COPY"))
    scene_.fail("COPY", fmt::format("{} votes in term {} at a new address, although nobody could check its log",
                                    scene_.cluster.name(node), raft.term().value));
}

bool ExclusionRules::has_key(NodeId node, const std::string& key_id) const {
  return scene_.machines.credentials(node).value_or(core::trust::Credentials{}).key_id == key_id;
}

void ExclusionRules::copied(NodeId original, NodeId copy, bool has_same_id) {
  const auto own = scene_.machines.credentials(copy);
  if (!own) return;
  const bool reaches = scene_.machines.key_at(copy, scene_.world.address(original, 0)) == own->key_id;
  // Unless it can store what it has found, it looks again at its next start.
  const bool must_be_refused = !has_same_id || (reaches && scene_.is_sound(copy));
  std::erase_if(copies_, [&](const Copy& one) { return one.node == copy; });
  copies_.push_back({original, copy, own->key_id, must_be_refused, scene_.world.now()});
  if (!has_same_id) scene_.coverage.reached("a copied disk was refused for its machine ID");
  judge(copies_.back());
}

void ExclusionRules::judge(Copy& copy) {
  const std::string what = fmt::format("{}, which has a copy of the disk of {},", scene_.cluster.name(copy.node),
                                       scene_.cluster.name(copy.original));
  if (copy.must_be_refused && judged(scene_.world.is_up(copy.node), "COPY"))
    return scene_.fail("COPY", what + " is not refused");
  // Each time, since the original's disk may be put back from before the copy.
  if (!copy.must_be_refused) scene_.machines.set_had_twin(copy.original, true);
  const auto runs = [&](NodeId node) {
    return scene_.world.is_up(node) && !scene_.world.is_paused(node) && scene_.is_sound(node) &&
           has_key(node, copy.key_id) && returns_.obstacle(node) == ReturnRule::Obstacle::none;
  };
  // The leader finds twins by their nodes.
  if (!runs(copy.node) || !runs(copy.original) || !scene_.cluster.is_client(copy.original)) {
    copy.both_run_since = scene_.world.now();
    return;
  }
  scene_.coverage.reached("a copied disk ran beside its original");
  if (judged(std::min(scene_.world.now() - copy.both_run_since, returns_.calm_for()) > time_to_exclude, "COPY"))
    scene_.fail("COPY", what + " has run beside it for a minute");
}

void ExclusionRules::removed(const std::string& name, const std::string& key_id) {
  scene_.coverage.reached("a server was removed from a managed cluster");
  judge(removed_.emplace_back(Removed{name, key_id, scene_.machines.generations().size(), scene_.world.now()}));
}

void ExclusionRules::judge(Removed& removed) {
  bool runs = false;
  for (NodeId node = 0; node < scene_.cluster.servers(); ++node) {
    const core::server::Server* const server = scene_.any_server(node);
    if (server == nullptr || server->gossip() == nullptr || !has_key(node, removed.key_id)) continue;
    removed.gossip_keys.insert(server->gossip()->keys().begin(), server->gossip()->keys().end());
    runs = true;
  }
  const auto leader = scene_.cluster.established_leader();
  if (!leader || removed.gossip_keys.empty()) return;
  const bool is_shared = std::ranges::any_of(scene_.cluster.server(*leader)->gossip()->keys(),
                                             [&](const std::string& key) { return removed.gossip_keys.contains(key); });
  if (runs && !is_shared && !std::exchange(removed.was_left_behind, true))
    scene_.coverage.reached("a removed server ran while the gossip key was replaced");
  if (std::min(scene_.world.now() - removed.at, returns_.calm_for()) > time_to_exclude && judged(is_shared, "MEMBERS"))
    scene_.fail("MEMBERS", fmt::format("{} was removed, but knows a gossip key that the leader {} accepts",
                                       removed.name, scene_.cluster.name(*leader)));
}

void ExclusionRules::look() {
  std::erase_if(copies_,
                [&](const Copy& one) { return !scene_.machines.is_copy(one.node) || !has_key(one.node, one.key_id); });
  for (Copy& copy : copies_) judge(copy);
  std::erase_if(removed_, [&](const Removed& one) { return one.generations != scene_.machines.generations().size(); });
  for (Removed& one : removed_) judge(one);
}

}  // namespace simulator
