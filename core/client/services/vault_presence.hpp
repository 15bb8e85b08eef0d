// Probes each configured Vault cluster and sets node attributes for the reachable ones.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/client/calls.hpp"
#include "core/client/node/local_node.hpp"
#include "core/vault/presence.hpp"

namespace core::client {

class VaultPresence {
 public:
  VaultPresence(const Config& config, Calls& calls, LocalNode& node) : config_(config), node_(node), calls_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, ClientStarted>;
  void on(Turn& turn, const ClientStarted&);
  void wake(Turn& turn);
  Instant deadline() const;
  /// True once the first probe of every cluster has succeeded or failed.
  bool is_probed() const { return probed_.size() == config_.vaults.size(); }

 private:
  void answered(Turn& turn, vault::Presence& cluster, const world::HttpAnswered& answer);

  const Config& config_;
  LocalNode& node_;
  Calls::Owner calls_;
  // never resized after startup, because callbacks hold references to the elements
  std::vector<vault::Presence> clusters_;
  std::set<std::string> probed_;
};

}  // namespace core::client
