// Counts heap allocations and terminates the program if it needs more than 2 GiB. Not thread-safe.
#pragma once

#include <cstdint>

namespace core::api::tests {

struct HeapUse {
  std::uint64_t allocations = 0;
  std::uint64_t bytes = 0;  // total of all allocations
  std::uint64_t peak = 0;   // maximum bytes in use at one time
};

void reset_heap_use();
/// Returns the heap usage since reset_heap_use().
HeapUse heap_use();

}  // namespace core::api::tests
