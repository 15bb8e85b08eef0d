// Selects the server and the credential for RPCs, and fails over to the next server.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/client/calls.hpp"
#include "core/client/node/node_identity.hpp"
#include "core/client/servers/outage_backoff.hpp"
#include "core/client/servers/server_list.hpp"

namespace core::client {

struct CallFailure {
  std::string message;  // human-readable
  wire::rpc::FailureCode code{};
  /// Retry delay if another server or credential may succeed.
  std::optional<Duration> retry_soon{};
  /// Retry delay if no server could serve the call. If neither is set, a working server has rejected it.
  std::optional<Duration> retry_later{};
};

class ServerLink {
 public:
  ServerLink(const Config& config, const LocalNode& node, NodeIdentity& identity)
      : config_(config), node_(node), identity_(identity) {}

  using Hooks = parts::Hooks<ServersSet>;
  void on(Turn& turn, const ServersSet& set);
  /// Updates the server list from a response.
  void learn(Turn& turn, const std::vector<std::string>& servers) { servers_.set(servers, turn.rng); }

  bool can_call() const { return config_.in_process_server || config_.dev || !servers_.empty(); }
  /// Calls the current server and passes the reply to `then`. A timeout arrives as an rpc::Failure. Does not fail over;
  /// use ServerCall for that.
  using Then = std::function<void(Turn&, const wire::rpc::Body&)>;
  parts::Ticket send(Turn& turn, Calls::Owner& owner, wire::rpc::Body body, parts::Wait wait, Then then) const;

  /// Returns a random delay between `base` and twice `base`, or 1 s in dev mode.
  Duration backoff(Turn& turn, Duration base) const;
  /// Returns the delay before a failed call is repeated. `base` is for backoff(), if a server has rejected the call.
  Duration retry_delay(Turn& turn, const CallFailure& failure, Duration base) const;
  const std::string& node_id() const { return node_.get().id; }
  const std::string& credential() const { return identity_.credential(); }
  const std::vector<Address>& servers() const { return servers_.all(); }

  /// Counts consecutive server failures for one kind of call.
  struct Tries {
    std::size_t count = 0;
    std::uint32_t list_version = 0;
  };
  Address current() const { return servers_.empty() ? Address{} : servers_.first(); }
  /// Handles a failed call. `asked` is the address of the server that was called. Switches to the next server if the
  /// call may succeed there.
  CallFailure failed(Turn& turn, const Address& asked, const wire::rpc::Failure& failure, Tries& tries);
  /// Call when a server has served a call.
  void succeeded() { outage_.end(); }

 private:
  const Config& config_;
  const LocalNode& node_;
  NodeIdentity& identity_;
  ServerList servers_;
  OutageBackoff outage_;
  std::uint32_t list_version_ = 0;  // incremented on each ServersSet
};

/// Sends one kind of RPC to the servers, with at most one call in flight. After a failure that may be specific to one
/// server, the next call goes to another server.
class ServerCall {
 public:
  ServerCall(Calls& calls, ServerLink& link) : link_(link), calls_(calls) {}

  using OnFailure = std::function<void(Turn&, const CallFailure&)>;
  /// Exactly one of `on_reply(Turn&, const Reply&)` and `on_failure` runs, unless the call is cancelled.
  template <class Reply, class OnReply>
  void send(Turn& turn, wire::rpc::Body body, parts::Wait wait, OnReply on_reply, OnFailure on_failure) {
    open(turn, std::move(body), std::move(wait), std::move(on_failure),
         [on_reply = std::move(on_reply)](Turn& next, const wire::rpc::Body& answer) {
           const auto* const reply = base::get_if<Reply>(&answer);
           if (reply != nullptr) on_reply(next, *reply);
           return reply != nullptr;
         });
  }
  bool is_open() const { return calls_.has_open(); }
  void cancel() { calls_.cancel_all(); }

 private:
  /// `take` returns false if the response has an unexpected type.
  void open(Turn& turn, wire::rpc::Body body, parts::Wait wait, OnFailure on_failure,
            std::function<bool(Turn&, const wire::rpc::Body&)> take);

  ServerLink& link_;
  Calls::Owner calls_;
  ServerLink::Tries tries_;
};

}  // namespace core::client
