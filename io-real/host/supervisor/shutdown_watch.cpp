#include "io-real/host/supervisor/shutdown_watch.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

namespace io_real::host {
namespace {

// Outside the task scope (task_scope.hpp), the last phase of a shutdown sends SIGTERM to all processes, and SIGKILL at
// most 90 seconds later. A SIGTERM received more than 100 seconds ago is ignored, because it must have had another
// cause, such as `pkill nomad`.
constexpr std::int64_t last_phase_ms = 100'000;

}  // namespace

void ShutdownWatch::add_signals(sigset_t& set) {
  ::sigaddset(&set, SIGCONT);
  ::sigaddset(&set, SIGTERM);
}

std::int64_t ShutdownWatch::now() {
  timespec time{};
  ::clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1'000'000;
}

std::optional<int> ShutdownWatch::hear(const signalfd_siginfo& signal, std::int64_t now) {
  if (signal.ssi_signo == SIGTERM && !is_in_scope_) sigterm_at_ = now;
  const bool stops_scope = is_in_scope_ && signal.ssi_signo == SIGCONT && signal.ssi_pid == 1;
  if (!stops_scope || std::exchange(is_stopping_, true)) return std::nullopt;
  kill_at_ = now + stop_.timeout_ms;
  return static_cast<int>(stop_.signal);
}

bool ShutdownWatch::take_kill(std::int64_t now) {
  return kill_at_ && *kill_at_ <= now && std::exchange(kill_at_, std::nullopt);
}

int ShutdownWatch::sleep_ms(std::int64_t now, int longest) const {
  return kill_at_ ? static_cast<int>(std::clamp<std::int64_t>(*kill_at_ - now, 0, longest)) : longest;
}

bool ShutdownWatch::had_sigterm(std::int64_t now) const { return sigterm_at_ && now - *sigterm_at_ <= last_phase_ms; }

}  // namespace io_real::host
