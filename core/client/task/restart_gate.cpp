#include "core/client/task/restart_gate.hpp"

#include <algorithm>
#include <utility>

#include "core/client/task/steps/file_writer.hpp"

namespace core::client {
namespace {

constexpr std::size_t trial_bytes = std::size_t{32} * 1024;  // more than the small files of a start take

}  // namespace

void RestartGate::hold(Instant now, const std::string& reason) {
  if (!held_) held_.emplace(Held{reason, now + FileWriter::slow_after});
}

void RestartGate::persisted(Turn& turn) {
  if (!held_ || held_->trial) return;
  send<world::TaskFileWritten>(
      turn, held_->trial.emplace(calls_),
      world::WriteTaskFile{
          .key = key_, .path = key_.task + "/.trial", .bytes = std::string(trial_bytes, 'x'), .is_trial = true},
      "the disk before a restart of " + task_label(key_),
      [this](Turn& next, const world::TaskFileWritten& answer) { tried(next, answer.error); });
}

void RestartGate::tried(Turn& turn, const std::string& error) {
  turn.tell(AllocProgressed{key_.alloc_id});
  if (!error.empty()) {
    held_->retry_at = turn.now.instant + FileWriter::retry_interval;
    return report(turn, error);
  }
  const TaskRunner::RestartRequested restart{task_event::restart_signaled(held_->reason)};
  drop();
  feed_(turn, restart);
}

// The allocation's record repeats the write.
void RestartGate::persist_failed(Turn& turn, const std::string& error) {
  if (!held_) return;
  held_->trial.reset();
  report(turn, error);
}

void RestartGate::report(Turn& turn, const std::string& why) {
  if (std::exchange(held_->report_at, Instant::never()) == Instant::never()) return;
  feed_(turn,
        TaskRunner::Noted{task_event::of_source("Disk", "Restart postponed until the disk takes writes: " + why)});
}

bool RestartGate::wake(Turn& turn) {
  if (held_ && held_->report_at <= turn.now.instant) report(turn, "the disk is not responding");
  if (!held_ || held_->retry_at > turn.now.instant) return false;
  held_->retry_at = Instant::never();
  held_->trial.reset();
  return true;
}

Instant RestartGate::deadline() const { return held_ ? std::min(held_->report_at, held_->retry_at) : Instant::never(); }

}  // namespace core::client
