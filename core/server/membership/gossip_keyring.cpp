#include "core/server/membership/gossip_keyring.hpp"

#include "core/base/base64.hpp"
#include "core/crypto/seal.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/gossip_keys.hpp"

namespace core::server {

void GossipKeyring::all_keys(VisitKey visit) {
  if (trust::trust_of(state()) != nullptr) visit("gossip");
}

void GossipKeyring::keys_of(const state::Touched& row, VisitKey visit) {
  if (row.table == state::Table::cluster_trust) all_keys(visit);
}

Decision GossipKeyring::decide(Now now, const std::string& /*key*/, Memory& /*memory*/) {
  model::ClusterTrust trust = *trust::trust_of(state());
  // Release 0.5.0 replaces keys by gossip alone, so the state's `gossip_key` may be out of use.
  if (trust.gossip_keyring.empty()) {
    std::vector<std::string> keys = leader().gossip_keys();
    if (keys.empty()) return {};
    if (!leader().knows(trust::level_of_gossip_keys)) return {.again = now.instant + 1s};
    for (std::string& key : keys) key = base::to_base64(key);
    trust::set_gossip_keys(trust, std::move(keys));
    // The state does not tell which of the removed machines were servers.
    trust.gossip_keyring_exposed = !trust.revoked.empty();
    return {.commands = {state::SetClusterTrust{std::move(trust)}}};
  }
  if (!trust.gossip_keyring_exposed || trust::leaving_server(state()) != nullptr) return {};
  const std::string salt = leader().rng().uuid();
  const std::string key =
      crypto::derive(leader().config().keyring.secret.data + salt, salt, "gossip", crypto::key_bytes);
  trust::set_gossip_keys(trust, {base::to_base64(key)});
  trust.gossip_keyring_exposed = false;
  return {.commands = {state::SetClusterTrust{std::move(trust)}},
          .notes = {{world::LogLevel::info, "nomad", "replacing the gossip key, which a removed server knows", {}}}};
}

}  // namespace core::server
