#include "io-real/fetch/program.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

constexpr std::size_t max_output = 8 * 1024;

void read_all(const host::Fd& from, std::string& output) {
  char bytes[4096];
  while (true) {
    const auto count = ::read(from.get(), bytes, sizeof bytes);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return;
    output.append(bytes, static_cast<std::size_t>(count));
    if (output.size() > 2 * max_output) output.erase(0, output.size() - max_output);
  }
}

}  // namespace

Ran run_program(const std::vector<std::string>& argv, const std::string& folder) {
  Ran ran;
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return ran.output = host::errno_text(argv[0], errno), ran;
  const host::Fd output(ends[0]);
  host::Fd input(ends[1]);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_adddup2(&files, input.get(), 1);
  ::posix_spawn_file_actions_adddup2(&files, input.get(), 2);
  ::posix_spawn_file_actions_addchdir_np(&files, folder.c_str());
  std::vector<std::string> texts = argv;
  std::vector<char*> pointers;
  for (auto& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  // We ignore SIGPIPE, but child programs expect its default action.
  sigset_t broken_pipe;
  ::sigemptyset(&broken_pipe);
  ::sigaddset(&broken_pipe, SIGPIPE);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigdefault(&attributes, &broken_pipe);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
  pid_t pid = 0;
  const int error = ::posix_spawnp(&pid, argv[0].c_str(), &files, &attributes, pointers.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  if (error != 0) return ran.output = host::errno_text(argv[0], error), ran;
  input.reset();
  read_all(output, ran.output);
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
  if (WIFEXITED(status)) ran.exit_code = WEXITSTATUS(status);
  return ran;
}

}  // namespace io_real::fetch
