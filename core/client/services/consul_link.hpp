// This client's connection to its Consul agent (core/consul). It sets the node's Consul attributes, and tells
// TaskDataChanged for templates and ConsulChecksRead for checks.
//
// core/consul numbers its requests itself; here each gets a ticket, and the answer goes back under its own number.
#pragma once

#include <map>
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

  void on(Turn& turn, const ClientStarted&);
  void wake(Turn& turn);
  Instant deadline() const { return consul_ ? consul_->deadline() : Instant::never(); }

  /// Null: no Consul is configured, or the client has not started.
  consul::Consul* get() const { return consul_.get(); }
  /// The operator has set a Consul up, or one has answered since the agent started. It may be away now.
  bool has_consul() const { return consul_ && (config_.consul->expected || has_answered_); }
  /// Consul has answered its first request, or has failed to.
  bool is_probed() const { return !config_.consul || is_probed_; }
  /// Sends the requests that `make` appends to its argument. Only where get() is not null.
  void request(Turn& turn, base::FunctionRef<void(world::Effects&)> make);
  /// Consul is there, and has yet to be told of a change.
  bool is_behind() const { return consul_ && (consul_->is_behind() || (consul_->is_there() && tokens_.has_logouts)); }
  ConsulTokens& tokens() { return tokens_; }
  const ConsulTokens& tokens() const { return tokens_; }

 private:
  void answered(Turn& turn, const world::HttpAnswered& answer);

  const Config& config_;
  LocalNode& node_;
  Calls::Owner calls_;
  std::map<world::WorkToken, parts::Ticket> tickets_;  // of open requests, by their own numbers
  std::unique_ptr<consul::Consul> consul_;
  ConsulTokens tokens_;
  bool has_answered_ = false;
  bool is_probed_ = false;
};

}  // namespace core::client
