// Counts a test program's heap allocations, so that tests can check performance budgets without timing. Linking this
// library replaces `operator new`. Sanitizers replace that operator themselves, so sanitizer builds count through their
// malloc hooks.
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
