// Sends heartbeats at the interval set by the servers while the node is registered. Emits HeartbeatAnswered for each
// response. While they are quick (quick_heartbeats.hpp), a server that is slow to answer is soon left for the next.
#pragma once

#include <cstdint>
#include <optional>

#include "core/client/servers/registration.hpp"

namespace core::client {

class Heartbeat {
 public:
  Heartbeat(const Config& config, Calls& calls, NodeIdentity& identity, ServerLink& link, Registration& registration)
      : config_(config), identity_(identity), link_(link), registration_(registration), call_(calls, link) {}

  /// The heartbeat RPC timeout. It is short enough to try three servers within the grace period after the TTL. This
  /// avoids Nomad issue #17974, in which all clients lost their allocations when the leader was unreachable for 30
  /// seconds.
  static constexpr Duration timeout = 3s;

  using Hooks = parts::Hooks<parts::Timer, Registered, IdentityRenewalWanted, NodeIdsInUse, StoodStill>;
  void on(Turn& turn, const Registered& registered);
  void on(Turn& turn, const IdentityRenewalWanted&);
  void on(Turn& turn, const NodeIdsInUse&);
  void on(Turn& turn, const StoodStill& pause);
  void wake(Turn& turn);
  Instant deadline() const { return send_at_; }

  void set_quick(Instant now, bool is_quick);
  /// Stops heartbeating. Returns a final heartbeat with status `down` for the caller to send.
  wire::rpc::NodeHeartbeat stop();

  Duration ttl() const { return ttl_; }
  std::optional<Instant> last_answer() const { return last_answer_; }
  /// An answer before this time, just after a long pause, proves no contact. It may be from before the pause, or from
  /// the agent's own server, which does not know yet that it has been deposed. Another heartbeat is sent at this time.
  Instant doubt_until() const { return doubt_until_; }
  /// The scheduling eligibility in the last heartbeat response.
  bool is_eligible() const { return is_eligible_; }

 private:
  void answered(Turn& turn, const wire::rpc::NodeHeard& heard);
  void failed(Turn& turn, const CallFailure& failure);
  bool is_quick() const { return wants_quick_ && quick_interval_ > Duration{}; }
  Duration next_timeout() const;
  Duration retry_after(Turn& turn, const CallFailure& failure) const;

  const Config& config_;
  NodeIdentity& identity_;
  ServerLink& link_;
  Registration& registration_;
  ServerCall call_;
  Instant doubt_until_;
  Instant send_at_ = Instant::never();
  std::optional<Instant> last_answer_;
  Duration ttl_{};
  std::uint64_t stamp_ = 0;  // received in the last response and sent back in the next heartbeat
  bool is_eligible_ = true;
  bool is_stopped_ = false;
  bool wants_quick_ = false;
  bool sent_quick_ = false;    // the last heartbeat has promised a quick one
  Duration quick_interval_{};  // from the last response
  Instant sent_at_;
  Duration round_trip_{};     // of the last response
  std::size_t failures_ = 0;  // since then
  Instant log_failure_at_;    // quick heartbeats log no more failures than others
};

}  // namespace core::client
