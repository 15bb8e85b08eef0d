// For calls whose failure nobody could report, or whose result would be lost for good. It blocks.
#pragma once

#include <poll.h>

#include <algorithm>
#include <cerrno>

#include "io-real/host/system/files.hpp"

namespace io_real::host {

/// Calls `attempt` until its result is true, for about five seconds at most, and returns the last result. An attempt
/// that fails sets errno. Only errors that may pass are tried again.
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
