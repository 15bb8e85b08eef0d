// Answers DNS queries. A query waits briefly if its sender may be a container that is starting, if its service is
// being read from the servers, or if the rules for a short name are being written.
//
// Invariant: each query is answered or passed to the forwarder exactly once.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/client/dns/askers.hpp"
#include "core/client/dns/catalog.hpp"
#include "core/client/dns/forwarder.hpp"
#include "core/client/dns/routes.hpp"

namespace core::client {

class DnsServer {
 public:
  /// Without `routes`, no caller gets the rules of a short name.
  DnsServer(const Config& config, const DnsAskers& askers, DnsCatalog& catalog, DnsForwarder& forwarder)
      : settings_(config.dns), askers_(askers), catalog_(catalog), forwarder_(forwarder) {}
  DnsServer(const Config& config, const DnsAskers& askers, DnsCatalog& catalog, ServiceRoutes& routes,
            DnsForwarder& forwarder)
      : settings_(config.dns), askers_(askers), catalog_(catalog), routes_(&routes), forwarder_(forwarder) {}

  DnsCounts counts() const;

  using Hooks = parts::Hooks<parts::Timer, world::DnsQueried>;
  void on(Turn& turn, const world::DnsQueried& query) { serve(turn, query, turn.now.instant); }
  void wake(Turn& turn);
  Instant deadline() const {
    if (askers_.owners_version() != followed_version_) return at_once;
    return !held_.empty() && version() != seen_version_ ? at_once : release_at_;
  }

 private:
  struct Held {
    world::DnsQueried query;
    Instant since;
  };
  std::uint64_t version() const {
    return askers_.version() + catalog_.version() + (routes_ != nullptr ? routes_->version() : 0);
  }
  void serve(Turn& turn, const world::DnsQueried& query, Instant since);

  const DnsSettings& settings_;
  const DnsAskers& askers_;
  DnsCatalog& catalog_;
  ServiceRoutes* routes_ = nullptr;
  DnsForwarder& forwarder_;
  std::vector<Held> held_;
  Instant release_at_ = Instant::never();
  std::uint64_t seen_version_ = 0;
  std::uint64_t followed_version_ = 0;      // of the owners that the forwarder has
  std::array<std::uint64_t, 4> answers_{};  // by world::DnsCode
  std::uint64_t stale_answers_ = 0;
};

}  // namespace core::client
