#include "core/server/leader/server_addresses.hpp"

#include <algorithm>

#include "core/server/leader/leader_role.hpp"
#include "core/trust/authority.hpp"

namespace core::server {

// Gossip may still list a removed server, whose name a new one has taken.
bool ServerAddresses::has_answered(Now now, const raft::ServerId& id) const {
  const Replica& replica = leader_.replica();
  const auto has_matched = [&](const raft::Progress& one) { return one.id == id && one.match() > raft::Index{}; };
  return id == replica.id() || (replica.hears(now, id) && std::ranges::any_of(replica.raft().progress(), has_matched));
}

void ServerAddresses::wake(Now now, Effects& effects) {
  if (retry_at_ <= now.instant) reconcile(now, effects);
}

std::optional<model::ClusterMember> ServerAddresses::next_moved(Now now, const model::ClusterTrust& trust) {
  for (const raft::Server& peer : leader_.replica().peers().servers) {
    const ServerMember* const live = leader_.pool()->find(peer.id);
    if (live == nullptr || !live->alive() || live->rpc.text() != peer.address) continue;
    const gossip::Member* const in_gossip = leader_.pool()->gossip().members().find(live->name);
    const auto stored =
        trust::server_named(leader_.state(), live->name.substr(0, live->name.rfind('.' + trust.region)));
    if (in_gossip == nullptr || stored == nullptr || stored->leaving) continue;
    if (stored->rpc_address == peer.address && stored->serf_address == in_gossip->address().text()) continue;
    if (!has_answered(now, peer.id)) {
      retry_at_ = now.instant + 1s;
      continue;
    }
    model::ClusterMember moved = *stored;
    moved.rpc_address = peer.address;
    moved.serf_address = in_gossip->address().text();
    moved.http_address = Address{live->rpc.ip, Address::parse(stored->http_address).value_or(Address{}).port}.text();
    return moved;
  }
  return std::nullopt;
}

void ServerAddresses::reconcile(Now now, Effects& effects) {
  retry_at_ = Instant::never();
  const auto stored = trust::trust_of(leader_.state());
  if (stored == nullptr || is_proposing_) return;
  auto moved = next_moved(now, *stored);
  if (!moved || !trust::certify(*stored, *moved, certificate_secret(leader_), now.wall)) return;
  log(effects, world::LogLevel::info, "nomad", "storing the new address of a server",
      {{"server", moved->name}, {"address", moved->rpc_address}});
  // This command also changes the trust's index, which makes all agents fetch their credentials and servers save a
  // backup. It lists its members as servers again.
  state::SetClusterTrust command{*stored, {*moved}};
  std::erase(command.trust.servers, moved->key_id);
  is_proposing_ = true;
  const auto then = [this](Now later, const Outcome& outcome, Effects&) {
    is_proposing_ = false;
    retry_at_ = later.instant + (outcome.is_applied() ? 0s : 1s);
  };
  leader_.propose(now, std::move(command), {.then = then}, effects);
}

}  // namespace core::server
