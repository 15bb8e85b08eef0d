#include "core/agent/clock.hpp"

#include <algorithm>
#include <utility>

namespace core::agent {

Duration Clock::advance(Now& now, base::FunctionRef<Instant()> deadline) {
  now.instant = now.instant - total_paused_;
  const std::optional<Instant> before = std::exchange(last_, now.instant);
  if (!before || now.instant - *before < least_standstill) return {};
  const Instant due = std::max(*before, deadline());
  const Duration late = now.instant - due;
  if (late < least_standstill) return {};
  now.instant = due;
  last_ = due;
  total_paused_ += late;
  return late;
}

}  // namespace core::agent
