// Tracks when faults from the timeline or the nemeses are active. Background noise, such as occasional packet loss,
// does not count.
#pragma once

#include "io-sim/clock.hpp"

namespace simulator {

class FaultTimes {
 public:
  using TrueTime = io_sim::TrueTime;

  /// Records the start of a fault, which lasts until end() or all_end().
  void begin() {
    ++lasting_;
    ++begun_;
  }
  /// How many faults have begun so far.
  int begun() const { return begun_; }
  void end(TrueTime at) {
    if (lasting_ > 0) --lasting_;
    ended_ = at;
  }
  void all_end(TrueTime at) {
    if (lasting_ > 0) ended_ = at;
    lasting_ = 0;
  }
  /// Returns true if a fault is active, or if the last fault ended no more than `aftermath` before `at`.
  bool felt(TrueTime at) const { return lasting_ > 0 || (ended_ != TrueTime::never() && at <= ended_ + aftermath); }

  /// How long the effects of a fault may last after it ends. For example, a partitioned leader learns about the new
  /// leader only after the partition heals.
  static constexpr core::Duration aftermath{10'000'000'000};

 private:
  int lasting_ = 0;
  int begun_ = 0;
  TrueTime ended_ = TrueTime::never();  // when the last fault ended
};

}  // namespace simulator
