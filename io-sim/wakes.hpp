// When each node is to be woken. A node has one wake at most, and moves it with nearly every event, so this is a heap
// in which an entry is moved rather than added again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "io-sim/clock.hpp"
#include "io-sim/network.hpp"

namespace io_sim {

/// A place in the order of all that happens.
struct Due {
  TrueTime when;
  std::uint64_t order = 0;  // among those of one moment
  bool is_before(const Due& other) const { return when != other.when ? when < other.when : order < other.order; }
};

class Wakes {
 public:
  struct Wake {
    Due due;
    NodeId node = 0;
  };

  /// Replaces the node's wake, if it has one.
  void set(NodeId node, Due due);
  void cancel(NodeId node);
  /// Null: nobody is to be woken.
  const Wake* first() const { return heap_.empty() ? nullptr : heap_.data(); }

 private:
  static constexpr std::uint32_t nowhere = ~std::uint32_t{0};

  /// Puts `wake` into the free place `at`, or as far above or below it as its time asks.
  void settle(std::size_t at, Wake wake);
  void put(std::size_t at, const Wake& wake);

  std::vector<Wake> heap_;
  std::vector<std::uint32_t> places_;  // in the heap, by node
};

}  // namespace io_sim
