#include "io-real/loop/memory.hpp"

#include <link.h>
#include <malloc.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <memory>
#include <span>
#include <string>

// These weak symbols are null if mimalloc is not linked, as in the single-file builds, which use glibc's allocator.
extern "C" [[gnu::weak]] void mi_collect(bool force) noexcept;
extern "C" [[gnu::weak]] void mi_register_deferred_free(void (*call)(bool, unsigned long long, void*),
                                                        void* argument) noexcept;
extern "C" [[gnu::weak]] bool mi_manage_os_memory(void* start, std::size_t size, bool is_committed, bool is_large,
                                                  bool is_zero, int numa_node) noexcept;

namespace io_real::loop {
namespace {

// Unmapping code pages would discard a debugger's breakpoints.
bool may_be_debugged() {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("TracerPid:")) return line != "TracerPid:\t0";
  return true;
}

int unmap_unwritable_segments(dl_phdr_info* object, std::size_t /*size*/, void* /*unused*/) {
  if (object->dlpi_addr == ::getauxval(AT_SYSINFO_EHDR)) return 0;  // skip the vDSO
  const auto page = static_cast<std::uintptr_t>(::getpagesize());
  for (const ElfW(Phdr) & segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_W) != 0) continue;
    const std::uintptr_t begin = (object->dlpi_addr + segment.p_vaddr + page - 1) / page * page;
    const std::uintptr_t end = (object->dlpi_addr + segment.p_vaddr + segment.p_filesz) / page * page;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader tells addresses as numbers
    if (begin < end) ::madvise(reinterpret_cast<void*>(begin), end - begin, MADV_DONTNEED);
  }
  return 0;
}

// The allocator's own option for large pages would keep it from ever returning them.
void add_arena_with_huge_pages() {
  constexpr std::size_t alignment = std::size_t{64} << 20U;  // of the allocator's segments
  const std::size_t size = static_cast<std::size_t>(::sysconf(_SC_PHYS_PAGES)) *
                           static_cast<std::size_t>(::getpagesize()) / alignment * alignment;
  std::size_t mapped = size + alignment;
  void* start = ::mmap(nullptr, mapped, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (start == MAP_FAILED) return;
  if (::madvise(start, mapped, MADV_HUGEPAGE) != 0) return static_cast<void>(::munmap(start, mapped));
  mi_manage_os_memory(std::align(alignment, size, start, mapped), size, false, false, true, -1);
}

std::atomic<bool>& is_large() {
  static std::atomic<bool> flag{false};
  return flag;
}

// The allocator calls this on its slow path, so it also runs while a restore keeps the event loop busy.
void look_at_size(bool /*force*/, unsigned long long heartbeat, void* /*unused*/) {
  constexpr unsigned long long calls_between_looks = 1024;
  constexpr long large_kib = 160 << 10;
  if (heartbeat % calls_between_looks != 0 || is_large().load(std::memory_order_relaxed)) return;
  rusage usage{};
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-union-access): the C library declares it so
  if (::getrusage(RUSAGE_SELF, &usage) == 0 && usage.ru_maxrss >= large_kib) use_huge_pages();
}

}  // namespace

void use_huge_pages() {
  if (mi_manage_os_memory != nullptr && !is_large().exchange(true)) add_arena_with_huge_pages();
}

void use_huge_pages_when_large() {
  if (mi_register_deferred_free != nullptr && mi_manage_os_memory != nullptr)
    mi_register_deferred_free(look_at_size, nullptr);
}

void return_free_memory() {
  if (mi_collect != nullptr) return mi_collect(true);
  // If another allocator has replaced glibc's, the first call initializes glibc's, and that is not thread-safe.
  [[maybe_unused]] static const int first_call = ::malloc_trim(0);
  ::malloc_trim(0);
}

void unmap_startup_pages() {
  if (!may_be_debugged()) ::dl_iterate_phdr(unmap_unwritable_segments, nullptr);
}

void limit_mapped_code() {
  if (is_large()) return;
  constexpr long max_mapped_bytes = 10L << 20U;
  long size = 0;
  long resident = 0;
  long of_files = 0;
  std::ifstream("/proc/self/statm") >> size >> resident >> of_files;
  if (of_files * ::getpagesize() > max_mapped_bytes) unmap_startup_pages();
}

}  // namespace io_real::loop
