// Gives the node the addresses that come after its start: from slow DHCP, a tunnel, or a new lease.
//
// A change is taken only if it fills a gap, that is, if a host network gets an address of a kind that it lacks. So an
// address that is gone for a moment, a floating address and a VPN's default route change nothing, as in Nomad.
#pragma once

#include <optional>

#include "core/client/node/local_node.hpp"

namespace core::client {

/// Call after set_networks(). Updates the node's warnings about its networks, and emits AddressesChanged.
void announce_networks(Turn& turn, LocalNode& node, const Config& config, const world::HostFingerprinted& host);

class NetworkWatch {
 public:
  NetworkWatch(const Config& config, LocalNode& node) : config_(config), node_(node) {}

  using Hooks = parts::Hooks<HostKnown, world::NetworkChanged, LookAtHostAgain>;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const world::NetworkChanged& changed);
  void on(Turn&, const LookAtHostAgain&) { routed_device_ = routed_now_; }

 private:
  const Config& config_;
  LocalNode& node_;
  std::optional<world::NetworkChanged> early_;  // it came before the first fingerprint's answer, and may be newer
  std::string routed_device_;                   // the first that has had the default route since the start or a reload
  std::string routed_now_;
};

}  // namespace core::client
