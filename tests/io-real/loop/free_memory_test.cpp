#include <atomic>
#include <cstdlib>
#include <thread>

#include <gtest/gtest.h>

#include "io-real/loop/memory.hpp"

namespace {

[[noreturn]] void return_memory_on_two_threads() {
  std::atomic<int> missing{2};
  const auto together = [&] {
    --missing;
    while (missing != 0) std::this_thread::yield();
    io_real::loop::return_free_memory();
  };
  std::thread other(together);
  together();
  other.join();
  std::_Exit(0);
}

// Only a process's first call is at risk, and only with another allocator than glibc's, as under a sanitizer.
TEST(FreeMemoryDeathTest, TwoThreadsMayBeTheFirstToReturnIt) {
  for (int attempt = 0; attempt < 300; ++attempt)
    ASSERT_EXIT(return_memory_on_two_threads(), testing::ExitedWithCode(0), "");
}

}  // namespace
