#include "tests/support/allocation_count.hpp"

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <new>

namespace tests {
namespace {

std::atomic<std::uint64_t> counted_allocations{0};
std::atomic<std::uint64_t> counted_bytes{0};

void count_allocation(std::size_t bytes) {
  counted_allocations.fetch_add(1, std::memory_order_relaxed);
  counted_bytes.fetch_add(bytes, std::memory_order_relaxed);
}

}  // namespace

AllocationCount allocations_so_far() { return {counted_allocations.load(), counted_bytes.load()}; }

}  // namespace tests

#ifdef NOMAD_SANITIZER_ALLOCATES

extern "C" int __sanitizer_install_malloc_and_free_hooks(void (*allocated)(const volatile void*, std::size_t),
                                                         void (*freed)(const volatile void*));

[[maybe_unused]] static const int counting_hooks = __sanitizer_install_malloc_and_free_hooks(
    [](const volatile void*, std::size_t bytes) { tests::count_allocation(bytes); }, [](const volatile void*) {});

#else

// The array and nothrow forms call the operators below. These are noinline, because otherwise GCC warns that memory
// from `new` is passed to free().
[[gnu::noinline]] void* operator new(std::size_t bytes) {
  tests::count_allocation(bytes);
  if (void* const memory = std::malloc(std::max<std::size_t>(bytes, 1))) return memory;
  throw std::bad_alloc();
}
[[gnu::noinline]] void operator delete(void* memory) noexcept { std::free(memory); }
[[gnu::noinline]] void operator delete(void* memory, std::size_t /*bytes*/) noexcept { std::free(memory); }

#endif
