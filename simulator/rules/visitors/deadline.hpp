// A time until which failed requests are excused, with the name of the excuse.
#pragma once

#include "io-sim/clock.hpp"

namespace simulator::checkers {

struct Deadline {
  io_sim::TrueTime at{};
  const char* excuse = "";  // a string literal

  void extend(const Deadline& other) {
    if (other.at > at) *this = other;
  }
  /// A fault postpones only what is still pending. What had to be known before it began stays known.
  void postpone(io_sim::TrueTime last_look, const Deadline& fault) {
    if (at > last_look) extend(fault);
  }
};

}  // namespace simulator::checkers
