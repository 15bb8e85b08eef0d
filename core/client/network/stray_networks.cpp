#include "core/client/network/stray_networks.hpp"

#include <algorithm>

#include "core/client/network/packet_rules.hpp"
#include "core/client/store.hpp"

namespace core::client {

void StrayNetworks::on(Turn&, const ClientStarted& started) {
  for (const auto& [id, tasks] : started.stored->tasks)
    if (tasks.network) recorded_.insert(id);
  for (const std::string& id : started.network_namespaces)
    if (!started.stored->allocs.contains(id)) add(id);
}

// The configuration of a stray network is unknown, so assume the most common one, bridge.
void StrayNetworks::add(const std::string& alloc_id) {
  networks_.try_emplace(alloc_id, calls_, cni_, alloc_id, StoredNetwork{.config = bridge_network({})});
}

void StrayNetworks::on(Turn& turn, const CniPluginsDetected&) {
  for (auto& [id, network] : networks_) network.remove(turn);
  if (!cni_.offers("bridge")) return;
  world::RunProgram program = list_rules_and_users();
  program.env["PATH"] = cni_.program_path();
  send<world::ProgramRan>(turn, listing_, std::move(program), "the list of iptables rules",
                          [this](Turn& next, const world::ProgramRan& ran) {
                            if (ran.error.empty())
                              for (const std::string& id : allocs_with_stale_rules(ran.output))
                                if (!recorded_.contains(id)) add(id);
                            recorded_.clear();
                            for (auto& [id, network] : networks_) network.remove(next);
                          });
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
