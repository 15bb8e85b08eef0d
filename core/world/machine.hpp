// What a shell drives: events in, effects out, one next deadline. core::agent::Agent is the one that matters;
// tests put small ones of their own in its place.
#pragma once

#include <span>

#include "core/base/time.hpp"
#include "core/world/world.hpp"

namespace core::world {

/// How far a process is, for the system that has started it.
enum class Phase { starting, running, stopping };

class Machine {
 public:
  virtual ~Machine() = default;
  /// Takes in what happened at `now`, whose instant never goes back between calls, and appends what is to
  /// be done, in order. The shell calls it first with Woken, to let the machine begin.
  virtual void handle(Now now, const Event& event, Effects& effects) = 0;
  /// When it next wants Woken, or Instant::never(). Asked after each handle().
  virtual Instant deadline() const = 0;
  /// The steps (base::Cost) that the last handle() spent on requests. In the simulator they keep the machine busy.
  virtual std::uint64_t steps_on_loop() const { return 0; }
  /// It is `starting` until nothing in its files or its configuration can fail the start any more.
  virtual Phase phase() const { return Phase::running; }
  /// The streams that a busy shell should read out of turn. Valid until the next handle().
  virtual std::span<const StreamId> urgent_streams() const { return {}; }
};

}  // namespace core::world
