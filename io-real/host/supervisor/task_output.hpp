// A task's stdout or stderr: the read end of its pipe, and its log files.
#pragma once

#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <optional>

#include "io-real/host/supervisor/log_queue.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

struct TaskOutput {
  Fd pipe;  // non-blocking
  std::optional<LogQueue> log;

  /// Queues available output for the log files. Returns false if there is none.
  bool pump() {
    if (!pipe) return false;
    char buffer[64 * 1024];  // a pipe's capacity; left uninitialized, so that unused pages take no memory
    const auto count = ::read(pipe.get(), buffer, sizeof buffer);
    if (count > 0) log->write({buffer, static_cast<std::size_t>(count)});
    if (count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR)) pipe.reset();
    return count > 0;
  }
  /// Writes what the disk refused earlier.
  void retry() {
    if (log) log->retry();
  }
  /// Queues the rest. The loop is bounded in case an unkillable process keeps writing.
  void drain() {
    constexpr int last_reads = 32;
    for (int i = 0; i < last_reads && pump(); ++i) continue;
  }
  /// Waits until all is written.
  void close() { log.reset(); }
};

}  // namespace io_real::host
