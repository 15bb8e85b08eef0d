// Implements `check_restart` for one Nomad or Consul check.
//
// A restart is due when the check has failed `limit` times in a row, over at least `limit - 1` of its intervals. Each
// run of the task has its own count and its own `grace`, and is restarted at most once.
#pragma once

#include <cstdint>
#include <optional>

#include "core/client/services/watched_check.hpp"

namespace core::client {

class FailureCount {
 public:
  /// `run` is the start time of the checked task, or nullopt if it is not running. A new value resets the count.
  void set_run(Instant now, std::optional<WallTime> run);
  /// Results before the returned time are ignored. Returns never() if the task is not running or the check has no
  /// `check_restart`.
  Instant grace_ends(const WatchedCheck& check) const;
  /// Records the check's current status. Returns true if a restart is due.
  bool add(const WatchedCheck& check);

 private:
  std::optional<WallTime> run_;
  Instant run_seen_at_ = Instant::never();
  std::int64_t failures_ = 0;  // consecutive failures
  Instant failing_since_{};
  // Statuses read before this time are stale. Consul reports a check as critical until it first runs, and after a task
  // restart it keeps the old status until the check runs again.
  Instant is_current_from_ = Instant::never();
  bool was_due_ = false;
};

}  // namespace core::client
