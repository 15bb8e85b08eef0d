// Counts what this program allocates, and ends it when it needs more than 2 GiB. For one thread.
#pragma once

#include <cstdint>

namespace core::api::tests {

struct HeapUse {
  std::uint64_t allocations = 0;
  std::uint64_t bytes = 0;  // of all allocations together
  std::uint64_t peak = 0;   // the most bytes that were held at one time
};

void reset_heap_use();
/// Since reset_heap_use().
HeapUse heap_use();

}  // namespace core::api::tests
