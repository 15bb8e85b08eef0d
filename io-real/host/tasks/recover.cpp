#include "io-real/host/tasks/recover.hpp"

#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <expected>
#include <optional>
#include <utility>

#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/retry.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

using core::world::TaskExited;
using core::world::TaskKey;
using core::world::TaskLost;

constexpr int end_patience_ms = 10'000;  // twice what a supervisor takes at most to end its task's processes

Fd open_named(const ProcessName& name) { return open_process(static_cast<pid_t>(name.pid), name.start_ticks); }

bool await_end(const Fd& process) { return wait_for_end(process, end_patience_ms) || (errno = ETIMEDOUT, false); }

// For when the supervisor is gone. Groups are named for their allocation, so they are killed in any boot; processes
// only by name, number and start. False with errno set when the task's process may still be there.
bool kill_orphans(const TaskRecord& record) {
  int error = 0;
  kill_cgroup(record.cgroup);
  if (record.boot_id == boot_id()) {
    const Fd task = open_named(record.task);
    if (task) ::kill(-static_cast<pid_t>(record.task.pid), SIGKILL);
    if (task ? !await_end(task) : may_pass(errno)) error = errno;
  }
  remove_cgroups(record.groups());
  errno = error;
  return error == 0;
}

using RecordRead = std::expected<std::optional<TaskRecord>, int>;

// An end that nobody reads makes the task run twice.
RecordRead read_patiently(const std::filesystem::path& path) {
  return with_retries([&] { return read_record(path); });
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
  Fd supervisor = with_retries([&] { return open_named(record->supervisor); });
  if (!supervisor && may_pass(errno))
    return TaskLost{task.key, errno_text("the task's supervisor cannot be found", errno)};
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
  if (!read) return errno = read.error(), false;
  const std::optional<TaskRecord>& record = *read;
  if (record && !record->end && record->boot_id == boot_id()) {
    const Fd supervisor = open_named(record->supervisor);
    if (!supervisor) {
      if (may_pass(errno) || !kill_orphans(*record)) return false;
    } else {
      queue_order(supervisor.get(), SIGKILL);
      if (!await_end(supervisor)) return false;
      reap(supervisor);
    }
  }
  return ::unlink(path.c_str()) == 0 || errno == ENOENT || errno == ENOTDIR;
}

}  // namespace io_real::host
