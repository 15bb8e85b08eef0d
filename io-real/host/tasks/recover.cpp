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
#include "io-real/host/tasks/end_notice.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

using core::world::TaskExited;
using core::world::TaskKey;
using core::world::TaskLost;

constexpr int end_timeout_ms = 10'000;  // twice the longest time a supervisor needs to kill its task

Fd open_named(const ProcessName& name) { return open_process(static_cast<pid_t>(name.pid), name.start_ticks); }

bool await_end(const Fd& process) { return wait_for_end(process, end_timeout_ms) || (errno = ETIMEDOUT, false); }

// Kills the processes of a task whose supervisor is gone. Killing the cgroup is safe even after a reboot, because its
// name is unique to the allocation. The task's process group is killed only if the PID and start time match the record.
// Returns false and sets errno if the task may still be running.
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

// Reads the record and retries on transient errors, because missing a recorded exit would make the task run twice.
RecordRead read_with_retries(const std::filesystem::path& path) {
  return with_retries([&] { return read_record(path); });
}

// Reports the task as lost without killing its processes. The task's next start kills them first, or fails if the
// record is still unreadable.
Recovered lost_without_record(const TaskKey& key, const RecordRead& read) {
  if (read) return TaskLost{key, "the task's state record is missing"};
  if (may_pass(read.error()) && read.error() != EIO) return NotKnownYet{};
  return TaskLost{key, errno_text("the task's record cannot be read", read.error())};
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
  if (record->boot_id != boot_id()) return TaskLost{key, "the host was rebooted"};
  return TaskLost{key, "the task's supervisor exited without recording an exit status"};
}

}  // namespace

Recovered recover(const std::filesystem::path& state_dir, const core::world::RecoverTask& task) {
  const auto path = record_path(state_dir, task.key);
  const RecordRead read = read_with_retries(path);
  if (!read || !*read) return lost_without_record(task.key, read);
  const std::optional<TaskRecord>& record = *read;
  if (task.handle.pid == 0 && record->is_of_plugin()) return TaskLost{task.key, "the task was started by a plugin"};
  core::world::TaskHandle handle{record->task.pid, record->task.start_ticks, record->boot_id};
  handle.reports_shutdown = task.handle.reports_shutdown;  // not stored in the record
  if (task.handle.pid != 0 && task.handle != handle)
    return TaskLost{task.key, "the task's record refers to a different process"};
  if (record->end || record->boot_id != boot_id()) return ending_of(task.key, read);
  Fd supervisor = with_retries([&] { return open_named(record->supervisor); });
  if (!supervisor && may_pass(errno)) return NotKnownYet{};
  // The supervisor may have recorded the exit and terminated just after we read the record.
  if (!supervisor) return ending_of(task.key, read_with_retries(path));
  Fd notice = open_end_notice(static_cast<pid_t>(record->supervisor.pid));
  if (wait_for_end(supervisor, 0)) notice.reset();  // the PID may have been reused
  return StillRuns{std::move(handle), std::move(supervisor), std::move(notice)};
}

Recovered ending(const std::filesystem::path& state_dir, const TaskKey& key) {
  return ending_of(key, read_with_retries(record_path(state_dir, key)));
}

bool end_leftover(const std::filesystem::path& path) {
  // Fail if the record is unreadable. The task may still be running, and the caller could otherwise start a second
  // copy.
  const RecordRead read = read_record(path);
  if (!read) return errno = read.error(), false;
  const std::optional<TaskRecord>& record = *read;
  // The supervisor of an ended task may still be writing its record or its logs.
  if (record && record->boot_id == boot_id()) {
    const Fd supervisor = open_named(record->supervisor);
    if (!supervisor) {
      if (may_pass(errno) || (!record->end && !kill_orphans(*record))) return false;
    } else {
      queue_order(supervisor.get(), SIGKILL);
      if (!await_end(supervisor)) return false;
      reap(supervisor);
    }
  }
  return ::unlink(path.c_str()) == 0 || errno == ENOENT || errno == ENOTDIR;
}

}  // namespace io_real::host
