#include "io-real/telemetry/log_reader.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include <fmt/format.h>

#include "io-real/host/system/files.hpp"

namespace io_real::telemetry {
namespace {

constexpr std::size_t log_part_bytes = std::size_t{64} << 10;
constexpr int stop_check_ms = 100;

// Starts a program with stdout and stderr redirected to `output`. Returns 0 or an errno.
int spawn_writing_to(int output, std::vector<std::string> words, pid_t& child) {
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
  ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  sigset_t none, all;
  ::sigemptyset(&none);
  ::sigfillset(&all);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setsigdefault(&attributes, &all);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  const int error = ::posix_spawnp(&child, arguments.front(), &files, &attributes, arguments.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  return error;
}

}  // namespace

LogReader::~LogReader() {
  if (child_ <= 0) return;
  ::kill(child_, SIGKILL);
  ::waitpid(child_, nullptr, 0);
}

std::expected<void, std::string> LogReader::open_file(const std::string& path) {
  if (path.empty()) return std::unexpected("No nomad log file defined");
  const int opened = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (opened < 0) return std::unexpected(host::errno_text("open " + path, errno));
  input_ = host::Fd(opened);
  return {};
}

std::expected<void, std::string> LogReader::open_journal(const core::world::InspectProcess& what) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return std::unexpected(host::errno_text("pipe", errno));
  input_ = host::Fd(ends[0]);
  const host::Fd output(ends[1]);
  std::vector<std::string> words{"journalctl", "--catalog", "--no-pager", "--unit=" + what.unit,
                                 fmt::format("--since={}s ago", what.duration / std::chrono::seconds(1))};
  // `operator debug` requests the unit "nomad". Include the other packaged units too.
  if (what.unit == "nomad") words.insert(words.end(), {"--unit=nomad-server", "--unit=nomad-client"});
  if (what.follow) words.emplace_back("--follow");
  pid_t child = 0;
  if (const int error = spawn_writing_to(output.get(), std::move(words), child); error != 0)
    return std::unexpected(host::errno_text("run journalctl", error));
  child_ = child;
  return {};
}

std::expected<std::string, std::string> LogReader::read(const std::stop_token& stop) {
  pollfd wanted{input_.get(), POLLIN, 0};
  while (::poll(&wanted, 1, stop_check_ms) <= 0)
    if (stop.stop_requested()) return "";
  std::string part(log_part_bytes, '\0');
  const ssize_t got = ::read(input_.get(), part.data(), part.size());
  if (got < 0) return std::unexpected(host::errno_text("read", errno));
  part.resize(static_cast<std::size_t>(got));
  return part;
}

}  // namespace io_real::telemetry
