// Detects events that block the event loop for too long.
#pragma once

#include <optional>

#include "core/world/world.hpp"

namespace io_real::loop {

/// Use only on the loop's thread.
class SlowEvents {
 public:
  /// A `limit` of zero disables detection.
  explicit SlowEvents(core::Duration limit) : limit_(limit) {}

  void begin(core::Instant now);
  /// Returns a LoopWasSlow event if handling `event` took longer than the limit.
  std::optional<core::world::LoopWasSlow> end(const core::world::Event& event, core::Instant now) const;

 private:
  core::Duration limit_;
  core::Instant began_;
  core::Instant sampled_at_;
  core::Duration processor_time_{};  // the thread's CPU time at `sampled_at_`
};

}  // namespace io_real::loop
