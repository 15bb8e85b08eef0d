#include "core/client/services/failure_count.hpp"

#include <algorithm>

namespace core::client {

void FailureCount::set_run(Instant now, std::optional<WallTime> run) {
  if (run == run_) return;
  run_ = run;
  run_seen_at_ = run ? now : Instant::never();
  failures_ = 0;
  is_current_from_ = Instant::never();
  was_due_ = false;
}

Instant FailureCount::grace_ends(const WatchedCheck& check) const {
  return run_ && check.restarts() ? run_seen_at_ + check.restart->grace : Instant::never();
}

bool FailureCount::add(const WatchedCheck& check) {
  if (was_due_ || !check.restarts()) return false;
  if (check.status == CheckStatus::unknown) {
    failures_ = 0;
    is_current_from_ = Instant::never();
    return false;
  }
  const bool fails = check.status == CheckStatus::critical ||
                     (check.status == CheckStatus::warning && !check.restart->ignore_warnings);
  is_current_from_ = std::min(is_current_from_, fails ? check.seen_at + check.lag : check.seen_at);
  if (!fails || check.seen_at < grace_ends(check)) {
    failures_ = 0;
    return false;
  }
  if (failures_++ == 0) failing_since_ = check.seen_at;
  const std::int64_t intervals = (check.seen_at - failing_since_) / std::max<Duration>(check.interval, 1s);
  was_due_ = std::min(failures_, intervals + 1) >= check.restart->limit && check.seen_at >= is_current_from_;
  return was_due_;
}

}  // namespace core::client
