// Counts what a test program allocates, so that a budget can be checked without a clock. Linking this library replaces
// `operator new`. Under a sanitizer, which has its own, it counts through the sanitizer's hooks.
#pragma once

#include <cstdint>

namespace tests {

struct AllocationCount {
  std::uint64_t allocations = 0;
  std::uint64_t bytes = 0;  // requested bytes; frees are not subtracted
};

/// Returns the totals of all threads since the program started. Subtract two readings to measure a section.
AllocationCount allocations_so_far();

inline AllocationCount operator-(AllocationCount after, AllocationCount before) {
  return {after.allocations - before.allocations, after.bytes - before.bytes};
}

}  // namespace tests
