// Registers the agent's services with the local Consul at startup and deregisters them before exit. Does nothing unless
// Consul is configured.
#pragma once

#include <memory>

#include "core/agent/agent.hpp"
#include "core/agent/turn.hpp"
#include "core/consul/consul.hpp"

namespace core::agent {

class ConsulPresence {
 public:
  ConsulPresence(const Config& config, Rng& rng, Calls& calls);

  /// Whether Consul responded to the last request.
  bool is_there() const { return consul_ && consul_->is_there(); }
  /// Returns the connection for other requests to Consul. Call this only if Consul is configured and the agent has
  /// started.
  consul::Connection& connection();

  /// Starts deregistering the services. Returns false if there is nothing to wait for.
  bool deregister(Turn& turn);
  /// After deregister(), pass each event to this function instead of to the agent's other parts. Returns true once
  /// deregistration is complete or Consul is unreachable.
  bool continue_deregistering(Turn& turn, const world::Event& event);

  using Hooks = parts::Hooks<parts::Timer, Started>;
  void on(Turn& turn, const Started& event);
  void wake(Turn& turn);
  Instant deadline() const { return consul_ ? consul_->deadline() : Instant::never(); }

 private:
  void open_calls(Turn& turn, std::size_t from);

  const Config& config_;
  Rng& rng_;
  Calls& table_;
  std::unique_ptr<consul::Consul> consul_;
  Calls::Owner calls_;
};

}  // namespace core::agent
