// Forwards queries for names outside the cluster's domain to the servers that their sender would otherwise ask. It has
// no cache. It also tells the standby (standby.hpp) who the senders are.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/client/dns/askers.hpp"
#include "core/client/dns/listeners.hpp"
#include "core/world/dns_relay.hpp"

namespace core::client {

class DnsForwarder {
 public:
  DnsForwarder(const Config& config, Calls& calls, const DnsListeners& listeners)
      : config_(config), listeners_(listeners), calls_(calls) {}

  /// Finishes the query, now or later.
  void forward(Turn& turn, const world::DnsQueried& query, const DnsOwner& owner);
  void forward(Turn& turn, world::DnsQueryId query, const std::string& alloc_id) {
    forward(turn, world::DnsQueried{query, "", {}, false, "", {std::to_string(query.value)}}, DnsOwner{alloc_id});
  }
  /// Takes the node's tasks, whenever they have changed.
  void follow(Turn& turn, const std::map<std::string, DnsOwner>& owners, const world::Shortcuts& shortcuts = {});
  std::uint64_t successes() const { return successes_; }
  std::uint64_t failures() const { return failures_; }

  using Hooks = parts::Hooks<>;

 private:
  struct Resolver {
    std::optional<model::DnsConfig> settings;  // empty until the first read has ended
    Instant read_at;                           // after this, the next use reads them again
  };

  const model::DnsConfig* resolver(Turn& turn, const std::string& engine);
  std::optional<world::DnsUpstream> upstream(Turn& turn, const DnsOwner& owner);
  void set_fallback(Turn& turn);
  void carry_out(Turn& turn, world::DnsRelay::Next next);

  const Config& config_;
  const DnsListeners& listeners_;
  Calls::Owner calls_;
  world::DnsRelay relay_;
  std::map<std::string, Resolver> resolvers_;                    // by engine, and "" for the host's
  std::vector<std::pair<world::DnsQueried, DnsOwner>> waiting_;  // for a first read
  std::map<std::string, DnsOwner> owners_;
  world::Shortcuts shortcuts_;
  Instant warn_at_;
  std::uint64_t successes_ = 0;
  std::uint64_t failures_ = 0;
};

}  // namespace core::client
