// The agent's own services in the Consul beside it: registered from its start, and removed before it exits. Without a
// Consul in the configuration it does nothing.
#pragma once

#include <optional>

#include "core/agent/agent.hpp"
#include "core/agent/halves/token_map.hpp"
#include "core/consul/consul.hpp"

namespace core::agent {

class ConsulPresence {
 public:
  ConsulPresence(const Config& config, Rng& rng, Calls& calls);

  /// Whether Consul answered when it was asked last.
  bool is_there() const { return consul_ && consul_->is_there(); }
  /// For other requests to the same Consul. Only with one, and after Started.
  consul::Connection& connection();

  /// Begins to remove the services. False: there is nothing to wait for.
  bool deregister(Turn& turn);
  /// After deregister(), for each event instead of the list of parts. True once Consul has heard all, or is gone.
  bool continue_deregistering(Turn& turn, const world::Event& event);

  void on(Turn& turn, const Started& event);
  void wake(Turn& turn);
  Instant deadline() const { return consul_ ? consul_->deadline() : Instant::never(); }

 private:
  const Config& config_;
  Rng& rng_;
  Calls& table_;
  std::optional<consul::Consul> consul_;
  TokenMap tokens_;
};

}  // namespace core::agent
