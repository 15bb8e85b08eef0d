// The agent's own clock. A process that was stopped, or whose machine slept, has not heard others in that time although
// they were not silent. So when the agent is woken more than a second later than it asked for, that time is left out.
#pragma once

#include <optional>

#include "core/base/function_ref.hpp"
#include "core/base/time.hpp"

namespace core::agent {

class Clock {
 public:
  static constexpr Duration least_standstill = 1s;  // a busy machine is late too

  /// Turns the shell's `now` into the agent's, and returns how long the process stood still before it. `deadline` is
  /// when the agent wanted to be woken, by this clock; it is asked only after a long pause.
  Duration advance(Now& now, base::FunctionRef<Instant()> deadline);
  /// An instant of this clock on the shell's.
  Instant outside(Instant own) const { return own == Instant::never() ? own : own + stood_still_; }

 private:
  std::optional<Instant> last_;  // of the last event
  Duration stood_still_{};       // in all: how far this clock is behind
};

}  // namespace core::agent
