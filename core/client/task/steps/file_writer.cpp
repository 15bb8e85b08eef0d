#include "core/client/task/steps/file_writer.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/client/task/task_event.hpp"

namespace core::client {

void FileWriter::write(StepTurn& turn, const std::string& id, world::WriteTaskFile file, Then then) {
  const auto [entry, is_new] = unwritten_.try_emplace(id);
  Unwritten& one = entry->second;
  if (is_new) one.report_at = turn.now.instant + slow_after;
  one.file = std::move(file);
  one.then = std::move(then);
  send(turn, id, one);
}

void FileWriter::send(StepTurn& turn, const std::string& id, Unwritten& one) {
  one.retry_at = Instant::never();
  one.attempt = calls_.send<world::TaskFileWritten>(
      turn, one.file, "the disk to write " + one.file.path,
      [this, id](StepTurn& next, const world::TaskFileWritten& answer) { answered(next, id, answer); });
}

void FileWriter::answered(StepTurn& turn, const std::string& id, const world::TaskFileWritten& answer) {
  const auto found = unwritten_.find(id);
  if (found == unwritten_.end() || found->second.attempt.value != answer.token.value) return;
  if (!answer.error.empty() && !start_waits_) {
    found->second.retry_at = turn.now.instant + retry_interval;
    return report(turn, found->second, answer.error);
  }
  const Unwritten one = std::move(unwritten_.extract(found).mapped());
  const bool was_delayed = one.report_at == Instant::never();
  if (was_delayed && answer.error.empty())
    turn.news.emplace_back(
        StepNoted{task_event::of_source("Disk", fmt::format("Wrote {} after a delay", one.file.path))});
  one.then(turn, {answer.error, was_delayed});
}

void FileWriter::report(StepTurn& turn, Unwritten& one, const std::string& why) {
  if (std::exchange(one.report_at, Instant::never()) == Instant::never()) return;
  turn.news.emplace_back(
      StepNoted{task_event::of_source("Disk", fmt::format("Cannot write {}, still trying: {}", one.file.path, why))});
}

void FileWriter::wake(StepTurn& turn) {
  for (auto& [id, one] : unwritten_) {
    if (one.report_at <= turn.now.instant) report(turn, one, "the disk is not responding");
    if (one.retry_at <= turn.now.instant) send(turn, id, one);
  }
}

Instant FileWriter::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& [id, one] : unwritten_) earliest = std::min({earliest, one.retry_at, one.report_at});
  return earliest;
}

bool FileWriter::is_delayed() const {
  return std::ranges::any_of(unwritten_, [](const auto& one) { return one.second.report_at == Instant::never(); });
}

}  // namespace core::client
