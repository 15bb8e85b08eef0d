// Wraps the agent's client, if client mode is enabled. Other parts of the agent read the client through `->`, and
// modify it only through feed() and the two setters.
//
// The client's calls to servers are queued for ClientCalls, and Lifecycle polls for the client's exit. Responses to the
// agent's own requests (task usage, metadata, volumes) are delivered before feed() returns.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/agent/agent.hpp"
#include "core/agent/turn.hpp"
#include "core/base/queue.hpp"

namespace core::agent {

class ClientHalf {
 public:
  ClientHalf(const Config& config, Rng& rng, Calls& calls);

  explicit operator bool() const { return client_.has_value(); }
  /// Returns null if client mode is disabled.
  const client::Client* get() const { return client_ ? &*client_ : nullptr; }
  const client::Client* operator->() const;
  /// Returns null if client mode is disabled or the client does not have this allocation.
  const model::Allocation* alloc(const std::string& id) const { return client_ ? client_->alloc(id) : nullptr; }

  /// Requires client mode.
  void feed(Turn& turn, const client::Event& event);
  /// Feeds the client the answer to one of its calls. Returns false if it has no such call open.
  template <class Answer>
  bool deliver(Turn& turn, const Answer& answer) {
    if constexpr (base::AlternativeOf<Answer, client::EventKinds>) {
      if (section_.has({answer.token.value})) {
        feed(turn, answer);
        return true;
      }
    }
    return false;
  }
  // These setters do nothing if client mode is disabled.
  void set_api_tls(const world::ClientTls& tls);
  void set_configured_metadata(Now now, const std::map<std::string, std::string>& meta);

  bool has_call() const { return !calls_.empty(); }
  client::Call take_call() { return calls_.take(); }
  /// Whether the client has a fatal error that take_failure() has not returned yet.
  bool has_failed() const { return !failure_.empty(); }
  std::string take_failure() { return std::exchange(failure_, {}); }
  /// Returns true once, when the client has finished leaving or shutting down.
  bool take_left() { return std::exchange(left_, false); }

  using Hooks =
      parts::Hooks<parts::Timer, world::AllocDirMade, world::TaskStarted, world::TaskStartFailed, world::TaskExited,
                   world::TaskLost, world::TaskAdjusted, world::TaskSocketFailed, world::EngineAnswered,
                   world::DnsQueried, world::PluginStarted, world::PluginEnded, world::PluginLogged,
                   world::PluginAnswered, world::PluginTaskPrepared, world::PluginTaskReleased, world::NetworkChanged>;
  /// Passes the client the events that have no token: task, task directory, container engine and plugin events.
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
  parts::CallSection section_;
  base::Queue<client::Call> calls_;
  std::string node_id_;  // the node ID in the last NodeIdChanged notification
  std::string failure_;
  bool left_ = false;
};

}  // namespace core::agent
