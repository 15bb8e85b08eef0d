#include "core/client/servers/heartbeat.hpp"

#include <algorithm>

#include "core/describe/text.hpp"

namespace core::client {
namespace {

constexpr Duration first_heartbeat_within = 10s;
constexpr Duration default_ttl = 10s;    // used if the server sends no TTL
constexpr Duration servers_grace = 10s;  // the servers' default grace period after the TTL
constexpr Duration min_grace = 1s;       // the shortest grace period that a server is assumed to use
constexpr Duration urgent_for = 30s;     // how long an overdue heartbeat is retried quickly
constexpr Duration long_pause = 5s;
constexpr Duration stale_answers_end = 1500ms;  // by then a leader without a majority has stepped down
constexpr Duration least_timeout = 1s;
constexpr std::size_t hasty_tries = 2;  // one cut link spoils two servers: the leader, and the one that it has lost

}  // namespace

// If the node was marked down, heartbeat immediately: the servers are rescheduling its allocations and reject its
// updates until it is `ready`. Otherwise add jitter to spread out the first heartbeats of many nodes.
void Heartbeat::on(Turn& turn, const Registered& registered) {
  const bool was_down = registered.heartbeat_ttl == Duration{};
  // Lateness counts from the last heartbeat, so a shorter TTL that begins now must not replace that heartbeat's TTL.
  if (!was_down) ttl_ = std::max(registered.heartbeat_ttl, last_answer_ ? ttl_ : Duration{});
  send_at_ = turn.now.instant;
  if (!config_.dev && !was_down && !wants_quick_ && !sent_quick_)
    send_at_ += turn.rng.between(Duration{}, std::min(first_heartbeat_within, registered.heartbeat_ttl));
}

void Heartbeat::on(Turn& turn, const IdentityRenewalWanted&) {
  if (send_at_ != Instant::never()) send_at_ = turn.now.instant;
}

void Heartbeat::on(Turn&, const NodeIdsInUse&) {
  call_.cancel();
  send_at_ = Instant::never();
  last_answer_.reset();
  stamp_ = 0;
}

// The servers have gone on counting.
void Heartbeat::on(Turn& turn, const StoodStill& pause) {
  if (send_at_ != Instant::never()) send_at_ = std::max(turn.now.instant, send_at_ - pause.time);
  if (pause.time >= long_pause) doubt_until_ = turn.now.instant + stale_answers_end;
}

void Heartbeat::set_quick(Instant now, bool is_quick) {
  const bool begins = !std::exchange(wants_quick_, is_quick) && is_quick;
  if (begins && !sent_quick_ && send_at_ != Instant::never()) send_at_ = now;
}

wire::rpc::NodeHeartbeat Heartbeat::stop() {
  is_stopped_ = true;
  send_at_ = Instant::never();
  return {link_.node_id(), link_.credential(), model::NodeStatus::down, registration_.life(), stamp_};
}

void Heartbeat::wake(Turn& turn) {
  if (send_at_ > turn.now.instant) return;
  send_at_ = Instant::never();
  if (!registration_.is_registered() || call_.is_open() || is_stopped_ || !link_.can_call()) return;
  sent_at_ = turn.now.instant;
  sent_quick_ = wants_quick_;
  call_.send<wire::rpc::NodeHeard>(
      turn,
      wire::rpc::NodeHeartbeat{link_.node_id(), link_.credential(), model::NodeStatus::ready, registration_.life(),
                               stamp_, identity_.wants_renewal(turn.now), sent_quick_},
      {"a server to respond to the heartbeat", next_timeout()},
      [this](Turn& next, const wire::rpc::NodeHeard& heard) { answered(next, heard); },
      [this](Turn& next, const CallFailure& failure) { failed(next, failure); });
}

// The leader avoids this node's services unless one of the tries reaches it soon.
Duration Heartbeat::next_timeout() const {
  if (!is_quick() || failures_ >= hasty_tries || link_.servers().size() < 2) return timeout;
  return std::min(timeout, least_timeout + 2 * round_trip_);
}

void Heartbeat::answered(Turn& turn, const wire::rpc::NodeHeard& heard) {
  const Instant now = turn.now.instant;
  link_.learn(turn, heard.servers);
  is_eligible_ = !heard.ineligible;
  if (heard.stamp != 0) stamp_ = heard.stamp;
  const Duration old_ttl = std::exchange(ttl_, heard.heartbeat_ttl > Duration{} ? heard.heartbeat_ttl : default_ttl);
  const Duration since_last = last_answer_ ? now - *last_answer_ : Duration{};
  if (since_last > old_ttl + servers_grace)
    turn.log(world::LogLevel::warn, "missed heartbeat",
             {{"heartbeat_ttl", describe::duration_text(old_ttl)},
              {"since_last_heartbeat", describe::duration_text(since_last)}});
  last_answer_ = now;
  round_trip_ = now - sent_at_;
  failures_ = 0;
  quick_interval_ = heard.quick_interval;
  send_at_ = now + ttl_;
  if (quick_interval_ > Duration{} && (sent_quick_ || wants_quick_))
    send_at_ = std::clamp(sent_quick_ ? sent_at_ + quick_interval_ : now, now, send_at_);
  if (now < doubt_until_) send_at_ = std::min(send_at_, doubt_until_);
  identity_.signed_by_server(turn, heard.identity);
  // Send the next heartbeat early if the node identity is due for renewal before then.
  if (identity_.renew_at() > now) send_at_ = std::min(send_at_, identity_.renew_at());
  // A stamp tests whether two agents share the node ID. Registering over the other one would restart that test.
  turn.tell(HeartbeatAnswered{.was_late = since_last > old_ttl + min_grace,
                              .stores_health = heard.stores_health,
                              .wants_devices = heard.wants_devices,
                              .node_hash = heard.stamp == 0 ? heard.node_hash : 0});
}

void Heartbeat::failed(Turn& turn, const CallFailure& failure) {
  if (failure.code == wire::rpc::FailureCode::node_not_found) {
    turn.log(world::LogLevel::info, "re-registering node");
    send_at_ = Instant::never();
    return registration_.lost(turn.now.instant);
  }
  if (failure.code == wire::rpc::FailureCode::second_agent) return turn.tell(NodeIdsInUse{});
  const Duration wait = retry_after(turn, failure);
  const bool is_minor = is_quick() && (failures_ < hasty_tries || turn.now.instant < log_failure_at_);
  ++failures_;
  if (!is_minor) log_failure_at_ = turn.now.instant + ttl_;
  turn.log(is_minor ? world::LogLevel::debug : world::LogLevel::error, "error heartbeating. retrying",
           {{"error", failure.message}, {"period", describe::duration_text(wait)}});
  send_at_ = turn.now.instant + wait;
}

// While the servers may be about to mark the node down, retry every second or two. That is needless without a leader,
// because the next leader extends all TTLs.
Duration Heartbeat::retry_after(Turn& turn, const CallFailure& failure) const {
  const Duration usual = link_.retry_delay(turn, failure, Registration::retry);
  // The next leader expects a quick heartbeat as soon as it is elected.
  if (is_quick() && failure.retry_later) return turn.rng.between(quick_interval_ / 3, quick_interval_ * 2 / 3);
  if (failure.retry_soon || config_.dev || !last_answer_ || failure.code == wire::rpc::FailureCode::no_leader)
    return usual;
  const Duration left = *last_answer_ + ttl_ - turn.now.instant;
  if (left < -urgent_for) return usual;
  return std::min(usual, std::max(left / 2, 1s + turn.rng.between(Duration{}, 1s)));
}

}  // namespace core::client
