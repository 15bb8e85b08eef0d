#include "tests/core/api/cost/heap.hpp"

#include <malloc.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <new>

namespace core::api::tests {
namespace {

constexpr std::int64_t heap_cap = std::int64_t{2} << 30;

HeapUse heap_counted;
std::int64_t heap_held = 0;
std::int64_t heap_held_at_reset = 0;

[[noreturn]] void out_of_memory() {
  std::fputs("the test needs more than 2 GiB of memory\n", stderr);
  std::abort();
}

void count_allocation(std::size_t bytes) {
  ++heap_counted.allocations;
  heap_counted.bytes += bytes;
  heap_held += static_cast<std::int64_t>(bytes);
  if (heap_held > heap_cap) out_of_memory();
  if (heap_held > heap_held_at_reset)
    heap_counted.peak = std::max(heap_counted.peak, static_cast<std::uint64_t>(heap_held - heap_held_at_reset));
}

void count_release(std::size_t bytes) { heap_held -= static_cast<std::int64_t>(bytes); }

}  // namespace

void reset_heap_use() {
  heap_counted = {};
  heap_held_at_reset = heap_held;
}

HeapUse heap_use() { return heap_counted; }

}  // namespace core::api::tests

#ifdef NOMAD_SANITIZER_ALLOCATES

// A sanitizer has its own operator new, and reserves more address space than RLIMIT_AS would allow.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" std::size_t __sanitizer_get_allocated_size(const volatile void* memory);
extern "C" int __sanitizer_get_ownership(const volatile void* memory);
extern "C" int __sanitizer_install_malloc_and_free_hooks(void (*allocated)(const volatile void*, std::size_t),
                                                         void (*freed)(const volatile void*));
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

[[maybe_unused]] static const int heap_hooks = __sanitizer_install_malloc_and_free_hooks(
    [](const volatile void*, std::size_t bytes) { core::api::tests::count_allocation(bytes); },
    [](const volatile void* memory) {
      if (__sanitizer_get_ownership(memory) != 0)
        core::api::tests::count_release(__sanitizer_get_allocated_size(memory));
    });

#else

[[maybe_unused]] static const int heap_limited = [] {
  const rlimit limit{core::api::tests::heap_cap, core::api::tests::heap_cap};
  return setrlimit(RLIMIT_AS, &limit);  // fails only if a lower limit is set already
}();

// The array and nothrow operators call these operators. If they were inlined, GCC would warn that memory from `new` is
// passed to free().
[[gnu::noinline]] void* operator new(std::size_t bytes) {
  void* const memory = std::malloc(std::max<std::size_t>(bytes, 1));
  if (memory == nullptr) core::api::tests::out_of_memory();
  core::api::tests::count_allocation(malloc_usable_size(memory));
  return memory;
}

[[gnu::noinline]] void operator delete(void* memory) noexcept {
  core::api::tests::count_release(malloc_usable_size(memory));
  std::free(memory);
}

[[gnu::noinline]] void operator delete(void* memory, std::size_t /*bytes*/) noexcept { operator delete(memory); }

#endif
