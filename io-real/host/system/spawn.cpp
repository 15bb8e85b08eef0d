#include "io-real/host/system/spawn.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>

#include <csignal>
#include <cstdlib>
#include <utility>

#include "io-real/host/system/files.hpp"

namespace io_real::host {
namespace {

constexpr int clear_of_placed = 10;  // above any descriptor number passed to a helper

// Check every result. If a file action were silently dropped, the helper could write to the agent's output.
int add_files(posix_spawn_file_actions_t& files, std::initializer_list<int> descriptors) {
  int error = 0;
  int number = 0;
  for (const int descriptor : descriptors) {
    if (error == 0)
      error = descriptor < 0 ? ::posix_spawn_file_actions_addopen(&files, number, "/dev/null", O_RDWR, 0)
                             : ::posix_spawn_file_actions_adddup2(&files, descriptor, number);
    ++number;
  }
  // Close all other descriptors, because Asio does not set close-on-exec on its sockets.
  if (error == 0) error = ::posix_spawn_file_actions_addclosefrom_np(&files, number);
  // The helper's working directory must not keep a file system busy.
  if (error == 0) error = ::posix_spawn_file_actions_addchdir_np(&files, "/");
  return error;
}

}  // namespace

Fd lifted(Fd low) { return Fd(low ? ::fcntl(low.get(), F_DUPFD_CLOEXEC, clear_of_placed) : -1); }

Fd memory_file(const std::string& bytes) {
  Fd file = lifted(Fd(::memfd_create("nomad", MFD_CLOEXEC)));
  if (!file || !write_all(file.get(), bytes) || ::lseek(file.get(), 0, SEEK_SET) != 0) return {};
  return file;
}

int spawn_helper(std::vector<std::string> args, std::initializer_list<int> descriptors, pid_t& pid,
                 HelperSignals signals) {
  return spawn_program("/proc/self/exe", std::move(args), descriptors, pid, signals);
}

int spawn_program(const char* path, std::vector<std::string> args, std::initializer_list<int> descriptors, pid_t& pid,
                  HelperSignals signals) {
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  if (const int error = add_files(files, descriptors); error != 0) {
    ::posix_spawn_file_actions_destroy(&files);
    return error;
  }
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t blocked;
  ::sigemptyset(&blocked);
  if (signals == HelperSignals::blocked) ::sigfillset(&blocked);
  ::posix_spawnattr_setsigmask(&attributes, &blocked);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
  args.insert(args.begin(), "nomad");
  std::vector<char*> argv;
  for (auto& arg : args) argv.push_back(arg.data());
  argv.push_back(nullptr);
  // Pass only the dynamic linker's search path.
  std::string libraries = "LD_LIBRARY_PATH=";
  const char* const library_path = ::getenv("LD_LIBRARY_PATH");
  if (library_path != nullptr) libraries += library_path;
  char* env[] = {library_path != nullptr ? libraries.data() : nullptr, nullptr};
  const int error = ::posix_spawn(&pid, path, &files, &attributes, argv.data(), env);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  return error;
}

}  // namespace io_real::host
