// Notices events that keep the loop busy for too long.
#pragma once

#include <optional>

#include "core/world/world.hpp"

namespace io_real::loop {

/// For the loop's thread.
class SlowEvents {
 public:
  /// `limit` zero: no event is slow.
  explicit SlowEvents(core::Duration limit) : limit_(limit) {}

  void begin(core::Instant now);
  /// What to tell the machine, if the event was slow.
  std::optional<core::world::LoopWasSlow> end(const core::world::Event& event, core::Instant now) const;

 private:
  core::Duration limit_;
  core::Instant began_;
  core::Instant sampled_at_;
  core::Duration processor_time_{};  // of the thread, at `sampled_at_`
};

}  // namespace io_real::loop
