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
  return error;
}

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  for (auto& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

struct SpawnOptions {
  const char* directory = nullptr;
  bool blocks_signals = false;
  bool resets_signals = false;  // those that the agent ignores
};

int spawn_with(const char* path, std::vector<std::string>& argv, std::vector<std::string>& env,
               std::initializer_list<int> descriptors, SpawnOptions options, pid_t& pid) {
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  int error = add_files(files, descriptors);
  if (error == 0 && options.directory != nullptr)
    error = ::posix_spawn_file_actions_addchdir_np(&files, options.directory);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t none;
  sigset_t all;
  ::sigemptyset(&none);
  ::sigfillset(&all);
  ::posix_spawnattr_setsigmask(&attributes, options.blocks_signals ? &all : &none);
  ::posix_spawnattr_setsigdefault(&attributes, options.resets_signals ? &all : &none);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  if (error == 0)
    error = ::posix_spawn(&pid, path, &files, &attributes, pointers_to(argv).data(), pointers_to(env).data());
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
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
  args.insert(args.begin(), "nomad");
  // Pass only the dynamic linker's search path.
  std::vector<std::string> env;
  if (const char* const libraries = ::getenv("LD_LIBRARY_PATH"))
    env.push_back(std::string("LD_LIBRARY_PATH=") + libraries);
  // The helper's working directory must not keep a file system busy.
  return spawn_with(path, args, env, descriptors,
                    {.directory = "/", .blocks_signals = signals == HelperSignals::blocked}, pid);
}

int spawn_command(std::vector<std::string> argv, std::vector<std::string> env, std::initializer_list<int> descriptors,
                  pid_t& pid) {
  return spawn_with(argv.front().c_str(), argv, env, descriptors, {.resets_signals = true}, pid);
}

}  // namespace io_real::host
