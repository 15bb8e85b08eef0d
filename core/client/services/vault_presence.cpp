#include "core/client/services/vault_presence.hpp"

#include <algorithm>

#include "core/client/node/node.hpp"

namespace core::client {

void VaultPresence::on(Turn&, const ClientStarted&) {
  for (const auto& [name, settings] : config_.vaults) clusters_.emplace_back(name);
}

void VaultPresence::wake(Turn& turn) {
  for (vault::Presence& cluster : clusters_)
    if (auto request = cluster.take_due(turn.now, config_.vaults.at(cluster.name())))
      send<world::HttpAnswered>(
          turn, calls_, std::move(*request), "the seal status of the Vault cluster " + cluster.name(),
          [this, &cluster](Turn& next, const world::HttpAnswered& answer) { answered(next, cluster, answer); });
}

void VaultPresence::answered(Turn& turn, vault::Presence& cluster, const world::HttpAnswered& answer) {
  const vault::Presence::News news = cluster.answered(turn.now, answer, turn.rng);
  if (probed_.insert(cluster.name()).second) turn.tell(ServiceProbed{});
  if (!news.failure.empty())
    turn.log(world::LogLevel::warn, "Vault is unreachable; tasks that require it cannot start on this node",
             {{"cluster", cluster.name()}, {"error", news.failure}});
  if (news.attributes.empty()) return;
  turn.log(world::LogLevel::info, "Vault is available", {{"cluster", cluster.name()}});
  node_.change(turn, [&](model::Node& node) { add_attributes(node, news.attributes); });
}

Instant VaultPresence::deadline() const {
  Instant earliest = Instant::never();
  for (const vault::Presence& cluster : clusters_) earliest = std::min(earliest, cluster.deadline());
  return earliest;
}

}  // namespace core::client
