#include "io-real/host/tasks/recover.hpp"

#include <cerrno>
#include <chrono>
#include <csignal>
#include <expected>
#include <optional>
#include <thread>
#include <utility>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

using core::world::TaskExited;
using core::world::TaskKey;
using core::world::TaskLost;

constexpr int end_patience_ms = 10'000;  // twice what a supervisor takes at most to end its task's processes

// For when the supervisor is gone. Groups are named for their allocation, so they are killed in any boot; processes
// only by name, number and start. False when the task's process does not end.
bool kill_orphans(const TaskRecord& record) {
  bool ended = true;
  kill_cgroup(record.cgroup);
  if (record.boot_id == boot_id())
    if (const Fd task = open_process(static_cast<pid_t>(record.task.pid), record.task.start_ticks)) {
      ::kill(-static_cast<pid_t>(record.task.pid), SIGKILL);
      ended = wait_for_end(task, end_patience_ms);
    }
  remove_cgroups(record.groups());
  return ended;
}

using RecordRead = std::expected<std::optional<TaskRecord>, int>;

// An ending that nobody reads is a task that runs twice: a shortage is given some seconds to pass.
RecordRead read_patiently(const std::filesystem::path& path) {
  constexpr int max_tries = 50;
  constexpr std::chrono::milliseconds between_tries{100};
  RecordRead read = read_record(path);
  for (int tries = 1; !read && is_shortage(read.error()) && tries < max_tries; ++tries) {
    std::this_thread::sleep_for(between_tries);
    read = read_record(path);
  }
  return read;
}

// What runs is left alone: the task's next start ends it first, or fails as long as the record cannot be read.
TaskLost lost_without_record(const TaskKey& key, const RecordRead& read) {
  if (read) return {key, "the task's record is gone"};
  return {key, errno_text("the task's record cannot be read", read.error())};
}

Recovered ending_of(const TaskKey& key, const RecordRead& read) {
  if (!read || !*read) return lost_without_record(key, read);
  const std::optional<TaskRecord>& record = *read;
  if (const auto& end = record->end) {
    const bool was_shutdown =
        end->exit_code == TaskEnd::interrupted || (end->after_sigterm && record->boot_id != boot_id());
    return TaskExited{key, end->exit_code, end->signal, end->oom_killed, was_shutdown};
  }
  kill_orphans(*record);
  if (record->boot_id != boot_id()) return TaskLost{key, "the machine was started anew"};
  return TaskLost{key, "the task's supervisor ended without a word"};
}

}  // namespace

Recovered recover(const std::filesystem::path& state_dir, const core::world::RecoverTask& task) {
  const auto path = record_path(state_dir, task.key);
  const RecordRead read = read_patiently(path);
  if (!read || !*read) return lost_without_record(task.key, read);
  const std::optional<TaskRecord>& record = *read;
  core::world::TaskHandle handle{record->task.pid, record->task.start_ticks, record->boot_id};
  handle.reports_shutdown = task.handle.reports_shutdown;  // the record does not tell
  if (task.handle.pid != 0 && task.handle != handle)
    return TaskLost{task.key, "the task's record tells of another process"};
  if (record->end || record->boot_id != boot_id()) return ending_of(task.key, read);
  Fd supervisor = open_process(static_cast<pid_t>(record->supervisor.pid), record->supervisor.start_ticks);
  // It may have ended, and recorded the end, just after we read the record.
  if (!supervisor) return ending_of(task.key, read_patiently(path));
  return StillRuns{std::move(handle), std::move(supervisor)};
}

Recovered ending(const std::filesystem::path& state_dir, const TaskKey& key) {
  return ending_of(key, read_patiently(record_path(state_dir, key)));
}

bool end_leftover(const std::filesystem::path& path) {
  // Who cannot look must not take the task for gone: it would be started a second time beside the first.
  const RecordRead read = read_record(path);
  if (!read) return false;
  const std::optional<TaskRecord>& record = *read;
  std::error_code ignored;
  if (record && !record->end && record->boot_id == boot_id()) {
    errno = 0;
    const Fd supervisor = open_process(static_cast<pid_t>(record->supervisor.pid), record->supervisor.start_ticks);
    if (!supervisor && is_shortage(errno)) return false;
    if (!supervisor) {
      if (!kill_orphans(*record)) return false;
    } else {
      queue_order(supervisor.get(), SIGKILL);
      if (!wait_for_end(supervisor, end_patience_ms)) return false;
      reap(supervisor);
    }
  }
  std::filesystem::remove(path, ignored);
  return true;
}

}  // namespace io_real::host
