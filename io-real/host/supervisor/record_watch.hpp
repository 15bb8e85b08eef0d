// Tells a supervisor when the agent has exited and the task's record was removed or moved. No agent can find the task
// then, and a replacement may already be running.
#pragma once

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <string>

namespace io_real::host {

/// Times are milliseconds of the monotonic clock.
class RecordWatch {
 public:
  static constexpr int interval_ms = 5000;

  bool is_due(std::int64_t now) const { return now >= next_look_; }

  /// Returns the signal to send to the task, or 0. Errors other than a missing record are ignored.
  int look(const std::string& record_path, std::int64_t now) {
    next_look_ = now + interval_ms;
    struct stat record{};
    const bool there = ::stat(record_path.c_str(), &record) == 0 || (errno != ENOENT && errno != ENOTDIR);
    misses_ = there || ::getppid() == agent_ ? 0 : misses_ + 1;
    return misses_ < 2 ? 0 : misses_ == 2 ? SIGTERM : SIGKILL;
  }

 private:
  pid_t agent_ = ::getppid();
  int misses_ = 0;
  std::int64_t next_look_ = 0;
};

}  // namespace io_real::host
