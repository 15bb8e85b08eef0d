// Finds a host firewall that keeps containers from their own machine: from its DNS server, or from the services in
// its network. An accept in our table cannot override another table's drop, so the node reports a problem.
//
// For each bridge, it opens a TCP connection from one container's network. It never connects to a task.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/client/dns/askers.hpp"
#include "core/client/dns/listeners.hpp"

namespace core::client {

class FirewallProbe {
 public:
  FirewallProbe(const Config& config, Calls& calls, LocalNode& node, const Allocations& allocations,
                const DnsListeners& listeners, const DnsAskers& askers)
      : config_(config),
        node_(node),
        allocations_(allocations),
        listeners_(listeners),
        askers_(askers),
        calls_(calls) {}

  using Hooks = parts::Hooks<parts::Timer>;
  void wake(Turn& turn);
  Instant deadline() const { return followed_version_ != askers_.owners_version() ? at_once : probe_at_; }

 private:
  using Path = std::pair<std::string, std::string>;  // the machine warning, and the bridge
  /// With the network of one container on each.
  std::map<Path, std::string> paths_in_use() const;
  void probe(Turn& turn, const Path& path, const std::string& network);
  void report(Turn& turn);

  const Config& config_;
  LocalNode& node_;
  const Allocations& allocations_;
  const DnsListeners& listeners_;
  const DnsAskers& askers_;
  Calls::Owner calls_;
  std::map<Path, int> failures_;  // in a row
  std::uint64_t followed_version_ = 0;
  Instant probe_at_ = Instant::never();
};

}  // namespace core::client
