// Writes a RotatedLog on a thread of its own, so that a hanging disk stops neither the task nor its supervisor.
//
// A slow disk loses nothing: the caller waits while the queue is full. Output is dropped only while the queue is full
// and a single write has taken more than two seconds. The thread starts with the first output.
#pragma once

#include <pthread.h>

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "io-real/host/supervisor/rotated_log.hpp"

namespace io_real::host {

class LogQueue {
 public:
  static constexpr std::size_t max_bytes = std::size_t{1} << 20;
  static constexpr std::chrono::seconds hangs_after{2};

  LogQueue(std::string folder, std::string name, RotatedLog::Limits limits);
  /// Waits until all is written, however long that takes.
  ~LogQueue();
  LogQueue(const LogQueue&) = delete;
  LogQueue& operator=(const LogQueue&) = delete;

  void write(std::string_view bytes);
  /// Has the log write what the disk refused earlier.
  void retry();

 private:
  using Clock = std::chrono::steady_clock;

  bool has_thread();
  void serve();

  RotatedLog log_;  // once there is a thread, only that uses it
  std::optional<pthread_t> thread_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::string> queue_;  // the first is being written
  std::size_t bytes_ = 0;
  Clock::time_point moved_at_;  // when the first became the first
  bool is_behind_ = log_.is_behind();
  bool is_ending_ = false;
};

}  // namespace io_real::host
