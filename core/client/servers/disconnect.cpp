#include "core/client/servers/disconnect.hpp"

#include <algorithm>

namespace core::client {

Instant Disconnect::stop_at(const AllocRunner& runner) const {
  const std::optional<Duration> longest = runner.longest_disconnect();
  if (!longest) return Instant::never();
  // The silence between two heartbeats means nothing.
  return heartbeat_.last_answer().value_or(started_at_) + std::max(*longest, heartbeat_.ttl() + Heartbeat::timeout);
}

void Disconnect::wake(Turn& turn) {
  for (const auto& [id, runner] : allocs_.all()) {
    if (stop_at(*runner) > turn.now.instant) continue;
    turn.log(world::LogLevel::warn, "stopping allocation: no word with the servers for too long", {{"alloc_id", id}});
    runner->destroy(turn);
  }
}

Instant Disconnect::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& [id, runner] : allocs_.all()) earliest = std::min(earliest, stop_at(*runner));
  return earliest;
}

}  // namespace core::client
