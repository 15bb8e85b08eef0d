// `check_restart` of one check, of either provider.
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
  /// `run` is when the check's subject was started; nothing while it does not run. Another value begins a new count.
  void set_run(Instant now, std::optional<WallTime> run);
  /// What was seen before this does not count. Never: nothing runs, or the check restarts nothing.
  Instant grace_ends(const WatchedCheck& check) const;
  /// Takes the status that `check` has now. True: the restart is due.
  bool add(const WatchedCheck& check);

 private:
  std::optional<WallTime> run_;
  Instant run_seen_at_ = Instant::never();
  std::int64_t failures_ = 0;  // in a row
  Instant failing_since_{};
  // Consul calls a check critical before its first try, and keeps the status from the run before until its next one.
  Instant is_current_from_ = Instant::never();
  bool was_due_ = false;
};

}  // namespace core::client
