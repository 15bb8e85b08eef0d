// Rate-limits log lines that peers can trigger. Every occurrence is counted, but at most one is logged every ten
// seconds.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "core/agent/turn.hpp"

namespace core::agent {

class LogRateLimit {
 public:
  static constexpr Duration interval = 10s;

  /// Logs `line` unless a line was logged within the last `interval`. A logged line reports how many lines were
  /// suppressed before it.
  void log(Turn& turn, world::Logged line) {
    ++count_;
    if (turn.now.instant < next_line_at_) return;
    const std::uint64_t left_out = count_ - std::exchange(count_at_last_line_, count_) - 1;
    if (left_out != 0) line.fields.push_back({"and-more-since-the-last-line", std::to_string(left_out)});
    next_line_at_ = turn.now.instant + interval;
    turn.out.emplace_back(std::move(line));
  }
  std::uint64_t count() const { return count_; }

 private:
  std::uint64_t count_ = 0;
  std::uint64_t count_at_last_line_ = 0;
  Instant next_line_at_{};
};

}  // namespace core::agent
