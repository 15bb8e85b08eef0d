// Decides when a connection has been silent for too long. The network does not say so: a firewall that has forgotten
// the connection, a dead machine and a stopped process all just send nothing.
//
// Any byte from the peer is a sign of life. If one is overdue, the peer is pinged, and the connection is silent if the
// ping brings none either. The times grow with the connection's round trip.
#pragma once

#include <algorithm>
#include <optional>

#include "core/base/backoff.hpp"
#include "core/base/time.hpp"

namespace core::agent {

class SilenceWatch {
 public:
  /// A peer confirms one-way messages this often, which spares a busy connection its pings.
  static constexpr Duration receipt_interval = 1s;

  /// Call when the connection is dialled, and after each step of its handshake.
  void began(Instant now) {
    if (is_in_handshake_) measure(now);
    is_in_handshake_ = true;
    last_heard_ = now;
    if (unanswered_since_ != Instant::never()) unanswered_since_ = now;
  }
  void heard(Instant now) {
    if (is_in_handshake_) measure(now);
    is_in_handshake_ = false;
    last_heard_ = now;
    unanswered_since_ = pinged_at_ = Instant::never();
  }
  /// Call after sending something that must not be lost unnoticed.
  void expect_sign(Instant now) { unanswered_since_ = std::min(unanswered_since_, now); }
  /// Call when a Raft heartbeat or its reply has come from the same server on another connection.
  void heard_elsewhere(Instant now) {
    if (is_in_handshake_ || is_pinged()) return;
    heard_elsewhere_ = now;
    unanswered_since_ = Instant::never();
  }
  /// Whether this connection itself has brought nothing for a while.
  bool is_quiet(Instant now) const { return !is_pinged() && last_heard_ + receipt_interval + round_trip() < now; }
  void pinged(Instant now) { pinged_at_ = now; }

  Instant last_heard() const { return std::max(last_heard_, heard_elsewhere_); }
  bool is_pinged() const { return pinged_at_ != Instant::never(); }
  Instant pinged_at() const { return pinged_at_; }

  /// When to ping because a sign of life is overdue.
  Instant overdue_at() const {
    if (unanswered_since_ == Instant::never()) return Instant::never();
    return std::max(unanswered_since_ + usual_reply, last_heard_ + receipt_interval + receipt_slack) + round_trip();
  }
  /// How long a ping or a handshake may take. It doubles with each connection to this peer that has failed in a row,
  /// so that an overloaded server is not redialled all the time.
  Duration patience(unsigned failures) const {
    const Duration first = least_patience + 4 * round_trip();
    return base::Backoff{first, 8 * first}.after(failures);
  }

 private:
  static constexpr Duration usual_reply = 500ms;
  static constexpr Duration receipt_slack = 250ms;
  static constexpr Duration least_patience = 1250ms;  // TCP resends a segment twice in this time

  Duration round_trip() const { return round_trip_.value_or(Duration{}); }
  void measure(Instant now) { round_trip_ = std::min(round_trip_.value_or(Duration::max()), now - last_heard_); }

  bool is_in_handshake_ = false;
  std::optional<Duration> round_trip_;  // the fastest step of the handshake
  Instant last_heard_;
  Instant heard_elsewhere_;
  Instant unanswered_since_ = Instant::never();
  Instant pinged_at_ = Instant::never();
};

}  // namespace core::agent
