#include "core/agent/rpc/silence_judge.hpp"

#include <algorithm>

namespace core::agent {
namespace {

// Linux repeats a SYN after 1, 3 and 7 s, so a new attempt finds a returning peer sooner than a long one. Every eighth
// attempt is long, for very slow links.
constexpr Duration short_connect = 2s;
constexpr unsigned attempts_per_long_connect = 8;
constexpr std::size_t max_failing_peers = 1024;

}  // namespace

Instant SilenceJudge::due_at(Instant now, const RpcConnection& connection, bool is_other_region) const {
  const SilenceWatch& watch = connection.watch;
  if (connection.is_flooded()) return now;
  if (connection.ready && !watch.is_pinged()) {
    if (connection.owes_nothing()) return connection.retired_until.value_or(watch.overdue_at());
    return watch.overdue_at() != Instant::never() ? watch.overdue_at() : watch.last_heard() + limits_.keepalive;
  }
  // An earlier release sends no receipts, so it is silent while a large frame is on its way.
  const bool may_be_reading = !connection.takes_pieces && connection.unheard_bytes > max_whole_frame_bytes;
  const bool is_replaceable = !connection.accepted && !connection.retired_until && !may_be_reading;
  if (connection.ready && !is_replaceable) return watch.pinged_at() + limits_.call_timeout;

  const unsigned failures = failures_.contains(connection.peer) ? failures_.at(connection.peer) : 0;
  const Duration longest = is_other_region ? limits_.region_patience : limits_.call_timeout;
  if (!connection.reached)
    return watch.last_heard() + ((failures + 1) % attempts_per_long_connect == 0 ? longest : short_connect);
  return (connection.ready ? watch.pinged_at() : watch.last_heard()) + std::min(watch.patience(failures), longest);
}

SilenceJudge::Verdict SilenceJudge::verdict(const RpcConnection& connection) {
  if (!connection.ready || connection.is_flooded()) return Verdict::close;
  if (!connection.watch.is_pinged()) return Verdict::ping;
  return connection.accepted || connection.retired_until ? Verdict::close : Verdict::replace;
}

void SilenceJudge::failed(const Address& peer) {
  if (failures_.size() >= max_failing_peers) failures_.clear();
  ++failures_[peer];
}

}  // namespace core::agent
