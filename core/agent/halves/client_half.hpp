// The agent's client, if it has one. Parts read it through `->`, and change it only by feed() and the two setters.
//
// Its calls to servers are queued for ClientCalls, and its end for Lifecycle. Its answers to the agent's own questions
// (a task's usage, metadata, volumes) go to their owners before feed() returns.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/agent/agent.hpp"
#include "core/agent/halves/token_map.hpp"
#include "core/agent/turn.hpp"
#include "core/base/queue.hpp"

namespace core::agent {

class ClientHalf {
 public:
  ClientHalf(const Config& config, Rng& rng, Calls& calls);

  explicit operator bool() const { return client_.has_value(); }
  /// Null without a client.
  const client::Client* get() const { return client_ ? &*client_ : nullptr; }
  const client::Client* operator->() const;
  /// Null without a client, or if it has no such allocation.
  const model::Allocation* alloc(const std::string& id) const { return client_ ? client_->alloc(id) : nullptr; }

  /// Only with a client.
  void feed(Turn& turn, const client::Event& event);
  // These do nothing without a client.
  void set_api_tls(const world::ClientTls& tls);
  void set_configured_metadata(Now now, const std::map<std::string, std::string>& meta);

  bool has_call() const { return !calls_.empty(); }
  client::Call take_call() { return calls_.take(); }
  /// Why the client cannot go on; empty if it can. It is told once.
  bool has_failed() const { return !failure_.empty(); }
  std::string take_failure() { return std::exchange(failure_, {}); }
  /// Whether it has finished leaving or shutting down. It is told once.
  bool take_left() { return std::exchange(left_, false); }

  /// The world's events without a token that the client takes: those of tasks, their directories and the engine.
  template <class Event>
    requires base::AlternativeOf<Event, client::EventKinds>
  void on(Turn& turn, const Event& event) {
    if (client_) feed(turn, event);
  }
  void wake(Turn& turn);
  Instant deadline() const { return client_ ? client_->deadline() : Instant::never(); }

 private:
  void hand_over_answers(Turn& turn, client::Effects& effects);

  Calls& table_;
  std::optional<client::Client> client_;
  TokenMap tokens_;
  base::Queue<client::Call> calls_;
  std::string node_id_;  // as announced last
  std::string failure_;
  bool left_ = false;
};

}  // namespace core::agent
