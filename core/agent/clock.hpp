// The agent's clock, which excludes pauses. A stopped or suspended process receives no messages, but that does not mean
// its peers have failed. So if the agent wakes more than a second late, the delay is not counted.
#pragma once

#include <optional>

#include "core/base/function_ref.hpp"
#include "core/base/time.hpp"

namespace core::agent {

class Clock {
 public:
  static constexpr Duration least_standstill = 1s;  // shorter delays are normal under load

  /// Converts `now` from the shell's clock to the agent's clock, and returns how long the process was paused.
  /// `deadline` must return the requested wake-up time on the agent's clock. It is called only after a long gap between
  /// events.
  Duration advance(Now& now, base::FunctionRef<Instant()> deadline);
  /// Converts an instant from this clock to the shell's.
  Instant outside(Instant own) const { return own == Instant::never() ? own : own + total_paused_; }
  /// Converts an instant from the shell's clock to this one.
  Instant inside(Instant shells) const { return shells + -total_paused_; }

 private:
  std::optional<Instant> last_;  // time of the last event
  Duration total_paused_{};      // how far this clock is behind the shell's clock
};

}  // namespace core::agent
