// A heap of the nodes' wake-up times. Each node has at most one wake-up time, which changes on nearly every event, so
// the heap updates entries in place.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "io-sim/clock.hpp"
#include "io-sim/network.hpp"

namespace io_sim {

/// A position in the global event order.
struct Due {
  TrueTime when;
  std::uint64_t order = 0;  // breaks ties between equal times
  bool is_before(const Due& other) const { return when != other.when ? when < other.when : order < other.order; }
};

class Wakes {
 public:
  struct Wake {
    Due due;
    NodeId node = 0;
  };

  /// Schedules the node's wake-up, replacing any previous one.
  void set(NodeId node, Due due);
  void cancel(NodeId node);
  /// Returns null if no wake-up is scheduled.
  const Wake* first() const { return heap_.empty() ? nullptr : heap_.data(); }

 private:
  static constexpr std::uint32_t nowhere = ~std::uint32_t{0};

  /// Sifts `wake` up or down from the free slot `at`.
  void settle(std::size_t at, Wake wake);
  void put(std::size_t at, const Wake& wake);

  std::vector<Wake> heap_;
  std::vector<std::uint32_t> places_;  // heap index of each node
};

}  // namespace io_sim
