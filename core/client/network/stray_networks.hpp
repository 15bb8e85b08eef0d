// Removes the network namespaces that the host has at the start and that no stored allocation owns, because the state
// folder is gone. The same for rules of the packet filter that were saved while an allocation ran and restored at a
// boot: they would lead its ports to an address that nobody has.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/client/network/alloc_network.hpp"
#include "core/client/network/cni_host.hpp"

namespace core::client {

class StrayNetworks {
 public:
  StrayNetworks(Calls& calls, CniHost& cni) : calls_(calls), cni_(cni), listing_(calls) {}

  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const CniPluginsDetected&);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  void add(const std::string& alloc_id);

  Calls& calls_;
  CniHost& cni_;
  Calls::Owner listing_;
  std::set<std::string> recorded_;  // allocations that look after their own networks; until the rules are listed
  std::map<std::string, AllocNetwork> networks_;  // by allocation ID
};

}  // namespace core::client
