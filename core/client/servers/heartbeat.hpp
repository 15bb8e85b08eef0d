// Heartbeats, at the pace that the servers ask for, while the node is registered. Each answer is told as
// HeartbeatAnswered.
#pragma once

#include <cstdint>
#include <optional>

#include "core/client/servers/registration.hpp"

namespace core::client {

class Heartbeat {
 public:
  Heartbeat(const Config& config, Calls& calls, NodeIdentity& identity, ServerLink& link, Registration& registration)
      : config_(config), identity_(identity), link_(link), registration_(registration), call_(calls, link) {}

  /// The servers wait a grace period beyond the TTL. In it, a server that does not answer must leave time for two
  /// others (nomad#17974: a leader that could not be reached for half a minute cost every client its allocations).
  static constexpr Duration timeout = 3s;

  void on(Turn& turn, const Registered& registered);
  void on(Turn& turn, const IdentityRenewalWanted&);
  void on(Turn& turn, const NodeIdsInUse&);
  void wake(Turn& turn);
  Instant deadline() const { return send_at_; }

  /// Sends no more heartbeats. Returns the last one, which says `down`, for the caller to send.
  wire::rpc::NodeHeartbeat stop();

  Duration ttl() const { return ttl_; }
  std::optional<Instant> last_answer() const { return last_answer_; }
  /// As of the last answer.
  bool is_eligible() const { return is_eligible_; }

 private:
  void answered(Turn& turn, const wire::rpc::NodeHeard& heard);
  void failed(Turn& turn, const CallFailure& failure);
  Duration retry_after(Turn& turn, wire::rpc::FailureCode code) const;

  const Config& config_;
  NodeIdentity& identity_;
  ServerLink& link_;
  Registration& registration_;
  ServerCall call_;
  Instant send_at_ = Instant::never();
  std::optional<Instant> last_answer_;
  Duration ttl_{};
  std::uint64_t stamp_ = 0;  // of the last answer
  bool is_eligible_ = true;
  bool is_stopped_ = false;
};

}  // namespace core::client
