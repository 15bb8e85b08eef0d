// Blocking retries, for calls whose failure cannot be reported or would lose data.
#pragma once

#include <poll.h>

#include <algorithm>
#include <cerrno>

#include "io-real/host/system/files.hpp"

namespace io_real::host {

/// Calls `attempt` until it succeeds, for up to about five seconds, and returns the last result. A failed attempt must
/// set errno. Only transient errors are retried.
template <class Attempt>
auto with_retries(Attempt attempt) {
  constexpr int max_tries = 56;
  constexpr int longest_pause_ms = 100;
  int pause_ms = 1;
  for (int tries = 1;; ++tries) {
    auto result = attempt();
    if (result || !may_pass(errno) || tries == max_tries) return result;
    ::poll(nullptr, 0, pause_ms);
    pause_ms = std::min(2 * pause_ms, longest_pause_ms);
  }
}

}  // namespace io_real::host
