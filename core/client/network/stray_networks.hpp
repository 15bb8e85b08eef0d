// Removes the network namespaces that the host has at the start and that no stored allocation owns, because the state
// folder is gone.
#pragma once

#include <map>
#include <string>

#include "core/client/network/alloc_network.hpp"
#include "core/client/network/cni_host.hpp"

namespace core::client {

class StrayNetworks {
 public:
  StrayNetworks(Calls& calls, CniHost& cni) : calls_(calls), cni_(cni) {}

  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const CniPluginsDetected&);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  Calls& calls_;
  CniHost& cni_;
  std::map<std::string, AllocNetwork> networks_;  // by allocation ID
};

}  // namespace core::client
