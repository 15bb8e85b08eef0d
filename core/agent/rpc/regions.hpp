// Forwards requests to other regions (docs/operating/federation.md). A server finds a remote server through gossip; a
// client goes through its own servers. A write that may have arrived is never resent.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/requests/forwarder.hpp"
#include "core/agent/requests/next_hop.hpp"
#include "core/agent/rpc/known_servers.hpp"
#include "core/agent/telemetry/log_rate_limit.hpp"

namespace core::agent {

/// Picks servers in another region round-robin. A server that failed recently is used only for a request's first
/// attempt, and only if there is no other server. As a result, few requests wait for a hung server, and a request to a
/// partitioned region waits for only one timeout.
class RegionServers {
 public:
  /// Returns the next server in `alive` that was not `tried`, or nullopt if no candidate is left.
  std::optional<Address> next(const std::vector<Address>& alive, const std::vector<Address>& tried, Instant now);
  /// Records that the server did not respond.
  void failed(const Address& server, Instant now);

 private:
  std::map<Address, Instant> avoid_until_;
  std::uint64_t turn_ = 0;
};

class Regions {
 public:
  Regions(const Config& config, const ServerHalf& server, Rpc& rpc, const KnownServers& known_servers, Replies& replies,
          Forwarder& forwarder, NextHop& next_hop)
      : config_(config),
        server_(server),
        rpc_(rpc),
        known_servers_(known_servers),
        replies_(replies),
        forwarder_(forwarder),
        next_hop_(next_hop) {}

  using Hooks = parts::Hooks<parts::Metrics, Routed<api::ToRegion>>;
  void on(Turn& turn, const Routed<api::ToRegion>& routed);
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  /// Forwards the request to the next server of its region. If no server can be tried, replies with `error`.
  void ask_next(Turn& turn, ApiRequest request, std::vector<Address> tried, const std::string& error);
  std::vector<Address> servers_of(const std::string& region) const;

  const Config& config_;
  const ServerHalf& server_;
  Rpc& rpc_;
  const KnownServers& known_servers_;
  Replies& replies_;
  Forwarder& forwarder_;
  NextHop& next_hop_;
  RegionServers turns_;
  LogRateLimit failures_;
  std::map<std::string, std::uint64_t> forwarded_;  // requests, by region
};

}  // namespace core::agent
