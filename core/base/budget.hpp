// Limits the CPU steps and memory of one piece of work. Work whose size depends on user input spends from the budget as
// it runs, and stops when the budget is exhausted.
//
// The cost depends only on the input and never on a clock, so the same request always has the same result.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace core::base {

/// A step is about ten nanoseconds of work.
struct Cost {
  std::uint64_t steps = 0;
  std::uint64_t bytes = 0;
};

class Budget {
 public:
  explicit Budget(Cost limit) : limit_(limit) {}

  /// Returns false if the work must stop because the budget is exhausted or cancelled. All later calls return false
  /// too.
  bool spend(std::uint64_t steps, std::uint64_t bytes = 0) {
    // Saturate at one past the limit to avoid overflow.
    spent_.steps = std::min(limit_.steps + 1, spent_.steps + std::min(steps, limit_.steps + 1));
    spent_.bytes = std::min(limit_.bytes + 1, spent_.bytes + std::min(bytes, limit_.bytes + 1));
    return !is_used_up() && !cancelled_.load(std::memory_order_relaxed);
  }
  bool is_used_up() const { return spent_.steps > limit_.steps || spent_.bytes > limit_.bytes; }
  std::uint64_t steps_left() const { return limit_.steps - std::min(limit_.steps, spent_.steps); }
  const Cost& spent() const { return spent_; }
  const Cost& limit() const { return limit_; }

  /// The only method that another thread may call. After cancelling, ignore the result of the work.
  void cancel() { cancelled_.store(true, std::memory_order_relaxed); }

 private:
  Cost limit_;
  Cost spent_;
  std::atomic<bool> cancelled_{false};
};

}  // namespace core::base
