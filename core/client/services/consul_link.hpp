// The client's connection to the local Consul agent (core/consul). Sets the node's Consul attributes, and emits
// TaskDataChanged for templates and ConsulChecksRead for checks.
#pragma once

#include <memory>

#include "core/base/function_ref.hpp"
#include "core/client/calls.hpp"
#include "core/client/node/local_node.hpp"
#include "core/client/services/consul_tokens.hpp"
#include "core/consul/consul.hpp"

namespace core::client {

class ConsulLink {
 public:
  ConsulLink(const Config& config, Calls& calls, LocalNode& node) : config_(config), node_(node), calls_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, ClientStarted>;
  void on(Turn& turn, const ClientStarted&);
  void wake(Turn& turn);
  Instant deadline() const { return consul_ ? consul_->deadline() : Instant::never(); }

  /// Returns null if Consul is not configured or the client has not started.
  consul::Consul* get() const { return consul_.get(); }
  /// True if Consul is explicitly configured or has responded since the agent started, even if it is unreachable now.
  bool has_consul() const { return consul_ && (config_.consul->expected || has_answered_); }
  /// True once the first request to Consul has succeeded or failed, or if Consul is not configured.
  bool is_probed() const { return !config_.consul || is_probed_; }
  /// Sends the requests that `make` appends to its argument. Requires a non-null get().
  void request(Turn& turn, base::FunctionRef<void(world::Effects&)> make);
  /// True if Consul is reachable and a sync or a token logout is still pending.
  bool is_behind() const { return consul_ && (consul_->is_behind() || (consul_->is_there() && tokens_.has_logouts)); }
  ConsulTokens& tokens() { return tokens_; }
  const ConsulTokens& tokens() const { return tokens_; }

 private:
  void answered(Turn& turn, const world::HttpAnswered& answer);

  const Config& config_;
  LocalNode& node_;
  Calls::Owner calls_;
  std::unique_ptr<consul::Consul> consul_;
  ConsulTokens tokens_;
  bool has_answered_ = false;
  bool is_probed_ = false;
};

}  // namespace core::client
