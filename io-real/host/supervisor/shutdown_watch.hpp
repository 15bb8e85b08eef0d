// Detects a host shutdown in the supervisor and decides when to signal and kill the task.
#pragma once

#include <sys/signalfd.h>

#include <csignal>
#include <cstdint>
#include <optional>

#include <boost/describe/class.hpp>

namespace io_real::host {

/// The numeric form of core::world::TaskStop.
struct StopSpec {
  std::int64_t signal = SIGTERM;
  std::int64_t timeout_ms = 0;
};
BOOST_DESCRIBE_STRUCT(StopSpec, (), (signal, timeout_ms))

/// Times are milliseconds of the monotonic clock.
class ShutdownWatch {
 public:
  ShutdownWatch(StopSpec stop, bool is_in_scope) : stop_(stop), is_in_scope_(is_in_scope) {}

  static void add_signals(sigset_t& set);
  static std::int64_t now();
  /// Handles a signal that the supervisor received. Returns the signal to send to the task, if any.
  std::optional<int> hear(const signalfd_siginfo& signal, std::int64_t now);
  /// Returns true if the task's kill timeout has expired. Later calls return false.
  bool take_kill(std::int64_t now);
  /// Returns how many milliseconds the supervisor may sleep, up to `longest`.
  int sleep_ms(std::int64_t now, int longest) const;
  /// Returns true if systemd is stopping the task scope.
  bool is_stopping() const { return is_stopping_; }
  /// Returns true if the supervisor is outside the task scope and received a SIGTERM in the last 100 seconds, in which
  /// case the host may be shutting down.
  bool had_sigterm(std::int64_t now) const;

 private:
  StopSpec stop_;
  bool is_in_scope_;
  bool is_stopping_ = false;
  std::optional<std::int64_t> kill_at_;
  std::optional<std::int64_t> sigterm_at_;
};

}  // namespace io_real::host
