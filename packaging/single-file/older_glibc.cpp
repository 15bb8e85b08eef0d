// Defines the functions added in glibc 2.35 and 2.36 that the programs and their libraries call, so that a program
// built on Debian 12 also starts with glibc 2.34. The symbols are hidden, so a library that is loaded later uses
// glibc's definitions.
#include <dlfcn.h>
#include <link.h>
#include <sys/mount.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <span>

asm(".hidden fsopen, fsconfig, fsmount, move_mount, open_tree, mount_setattr, arc4random, arc4random_buf, "
    "_dl_find_object");

namespace {

struct Search {
  std::uintptr_t address;
  dl_find_object* result;
};

// Returns 1, which stops the iteration, if the object contains the address.
int check_object(dl_phdr_info* object, std::size_t /*size*/, void* data) {
  const auto& search = *static_cast<const Search*>(data);
  bool has_address = false;
  std::uintptr_t unwind_table = 0;
  for (const ElfW(Phdr) & segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
    const std::uintptr_t begin = object->dlpi_addr + segment.p_vaddr;
    if (segment.p_type == PT_LOAD && search.address - begin < segment.p_memsz) has_address = true;
    if (segment.p_type == PT_GNU_EH_FRAME) unwind_table = begin;
  }
  if (!has_address) return 0;
  *search.result = {};
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as numbers
  search.result->dlfo_eh_frame = reinterpret_cast<void*>(unwind_table);
  return 1;
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's headers use reserved names
extern "C" {

int fsopen(const char* name, unsigned flags) noexcept { return static_cast<int>(::syscall(SYS_fsopen, name, flags)); }

int fsconfig(int fd, unsigned command, const char* key, const void* value, int aux) noexcept {
  return static_cast<int>(::syscall(SYS_fsconfig, fd, command, key, value, aux));
}

int fsmount(int fd, unsigned flags, unsigned attributes) noexcept {
  return static_cast<int>(::syscall(SYS_fsmount, fd, flags, attributes));
}

int move_mount(int from_fd, const char* from, int to_fd, const char* to, unsigned flags) noexcept {
  return static_cast<int>(::syscall(SYS_move_mount, from_fd, from, to_fd, to, flags));
}

int open_tree(int fd, const char* path, unsigned flags) noexcept {
  return static_cast<int>(::syscall(SYS_open_tree, fd, path, flags));
}

int mount_setattr(int fd, const char* path, unsigned flags, mount_attr* attributes, std::size_t size) noexcept {
  return static_cast<int>(::syscall(SYS_mount_setattr, fd, path, flags, attributes, size));
}

// libxcrypt and libstdc++ call the next two functions. Neither can return an error, so they abort on failure, as in
// glibc.
void arc4random_buf(void* buffer, std::size_t size) noexcept {
  for (std::span rest(static_cast<char*>(buffer), size); !rest.empty();) {
    const ssize_t count = ::getrandom(rest.data(), rest.size(), 0);
    if (count > 0)
      rest = rest.subspan(static_cast<std::size_t>(count));
    else if (errno != EINTR)
      std::abort();
  }
}

std::uint32_t arc4random() noexcept {
  std::uint32_t number = 0;
  arc4random_buf(&number, sizeof number);
  return number;
}

// libgcc calls this function for each stack frame that an exception unwinds. On amd64 and arm64, libgcc reads only
// `dlfo_eh_frame` from the result.
int _dl_find_object(void* address, dl_find_object* result) noexcept {
  Search search{.address = reinterpret_cast<std::uintptr_t>(address), .result = result};
  return ::dl_iterate_phdr(check_object, &search) == 1 ? 0 : -1;
}

}  // extern "C"
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
