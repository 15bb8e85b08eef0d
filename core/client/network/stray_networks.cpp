#include "core/client/network/stray_networks.hpp"

#include <algorithm>

#include "core/client/store.hpp"

namespace core::client {

void StrayNetworks::on(Turn&, const ClientStarted& started) {
  // Nothing is known of such a network but that it is there. Most are the bridge's.
  for (const std::string& id : started.network_namespaces)
    if (!started.stored->allocs.contains(id))
      networks_.try_emplace(id, calls_, cni_, id, StoredNetwork{.config = bridge_network({})});
}

void StrayNetworks::on(Turn& turn, const CniPluginsDetected&) {
  for (auto& [id, network] : networks_) network.remove(turn);
}

void StrayNetworks::wake(Turn& turn) {
  std::erase_if(networks_, [](const auto& entry) { return entry.second.is_gone(); });
  for (auto& [id, network] : networks_) network.wake(turn);
}

Instant StrayNetworks::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& [id, network] : networks_) earliest = std::min(earliest, network.deadline());
  return earliest;
}

}  // namespace core::client
