// At startup, removes network namespaces that belong to no stored allocation, for example after the state directory was
// deleted. Also removes stale iptables rules that the host restored at boot, because they would forward ports to an
// unused address.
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

  using Hooks = parts::Hooks<parts::Timer, ClientStarted, CniPluginsDetected>;
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const CniPluginsDetected&);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  void add(const std::string& alloc_id);

  Calls& calls_;
  CniHost& cni_;
  Calls::Owner listing_;
  std::set<std::string> recorded_;                // IDs of stored allocations, which clean up their own networks
  std::map<std::string, AllocNetwork> networks_;  // by allocation ID
};

}  // namespace core::client
