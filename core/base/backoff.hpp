// Exponential back-off. Callers add their own jitter.
#pragma once

#include <algorithm>

#include "core/base/time.hpp"

namespace core::base {

struct Backoff {
  Duration first;
  Duration max = std::chrono::hours(1);

  /// The delay that follows `previous`, which is zero before the first retry.
  constexpr Duration next(Duration previous) const { return previous > max / 2 ? max : std::max(first, 2 * previous); }
  /// The delay after this many earlier retries.
  constexpr Duration after(std::int64_t retries) const {
    Duration delay = std::min(first, max);
    for (; retries > 0 && delay < max; --retries) delay = next(delay);
    return delay;
  }
};

}  // namespace core::base
