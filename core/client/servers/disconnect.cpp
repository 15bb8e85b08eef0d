#include "core/client/servers/disconnect.hpp"

#include <algorithm>
#include <utility>

#include "core/base/log_lines.hpp"

namespace core::client {
namespace {

constexpr Duration usual_heartbeat_grace = 10s;  // the servers mark a node down so long after its heartbeat was due

}  // namespace

void Disconnect::on(Turn& turn, const ClientStarted& started) {
  last_contact_at_ = turn.now.instant;
  const WallTime due = started.stored->heartbeat_due;
  if (due.unix_ns > 0 && due < turn.now.wall) overdue_at_start_ = turn.now.wall - due;
}

// A registration resets the heartbeat TTL, so it counts as server contact unless the node is marked down.
void Disconnect::on(Turn& turn, const Registered& registered) {
  if (registered.heartbeat_ttl > Duration{}) heard(turn);
}

void Disconnect::on(Turn& turn, const HeartbeatAnswered&) {
  if (turn.now.instant >= heartbeat_.doubt_until()) return heard(turn);
  confirm_by_ = heartbeat_.doubt_until() + Heartbeat::timeout;
}

void Disconnect::on(Turn& turn, const StoodStill& pause) {
  woke_at_ = turn.now.instant;
  paused_ += pause.time;
}

void Disconnect::heard(Turn& turn) {
  last_contact_at_ = turn.now.instant;
  ttl_ = heartbeat_.ttl();
  overdue_at_start_ = {};
  due_to_persist_ = turn.now.wall + ttl_;
  paused_ = {};
}

void Disconnect::follow(const std::string& alloc_id) {
  const AllocRunner* const runner = allocs_.find(alloc_id);
  const std::optional<Duration> longest = runner != nullptr ? runner->longest_disconnect() : std::nullopt;
  limits_.set(alloc_id, longest ? Instant{} + *longest : Instant::never());
}

void Disconnect::wake(Turn& turn) {
  const bool has_limits = !limits_.empty();
  if (deadline() <= turn.now.instant)
    for (const std::string& id :
         limits_.due(Instant{} + (turn.now.instant - last_contact_at_) + paused_ + overdue_at_start_)) {
      limits_.erase(id);
      AllocRunner* const runner = allocs_.find(id);
      if (runner == nullptr || !runner->longest_disconnect()) continue;  // its notice is still queued
      turn.log(world::LogLevel::warn, log_line::stopped_for_silence, {{"alloc_id", id}});
      runner->stop_for_disconnect(turn);
    }
  if (!has_limits || !due_to_persist_.is_set() || !store_.keeps() || calls_.has_open()) return;
  // A failed write leaves the previous due time on disk. This is safe, because a restarted agent would then stop the
  // tasks earlier, not later.
  store_.write(turn, calls_, store_.put_heartbeat_due(std::exchange(due_to_persist_, {})),
               [](Turn&, const std::string&) {});
}

Instant Disconnect::deadline() const {
  if (limits_.empty()) return Instant::never();
  // Wait at least one heartbeat TTL plus the call timeout, so that allocations are not stopped between two regular
  // heartbeats or before a restarted agent can reach a server.
  const Duration limit = std::max(limits_.earliest() - Instant{} - overdue_at_start_, ttl_ + Heartbeat::timeout);
  if (paused_ == Duration{}) return last_contact_at_ + limit;
  const Instant silent_since = last_contact_at_ - paused_;
  const Instant last_chance = std::min(woke_at_ + Heartbeat::timeout, silent_since + ttl_ + usual_heartbeat_grace);
  return std::max({silent_since + limit, last_chance, confirm_by_});
}

}  // namespace core::client
