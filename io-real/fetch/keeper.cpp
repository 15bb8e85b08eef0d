// The keeper process owns the staging area, supervises the sandboxed worker and installs the result. After the first
// attempt, each step waits for a command from the agent. When the agent closes the socket, the keeper removes the
// staging area.
#include <fcntl.h>
#include <poll.h>
#include <pwd.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <limits>

#include "core/artifact/source.hpp"
#include "io-real/fetch/confine.hpp"
#include "io-real/fetch/fetch.hpp"
#include "io-real/fetch/install.hpp"
#include "io-real/fetch/order.hpp"
#include "io-real/fetch/worker.hpp"
#include "io-real/fetch/workplace.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

using core::artifact::Source;
using host::errno_text;
using host::Fd;

constexpr int order_fd = 0;
constexpr int agent_fd = 1;

constexpr const char* abandoned = "the download was cancelled";

// Sends an intermediate report and waits for the agent's next command.
std::optional<Command> report_and_wait(const Report& report) {
  host::write_all(agent_fd, encode_report(report));
  return receive_command(agent_fd);
}

// The sandboxed worker and its descendants, which are killed together.
class Child {
 public:
  Child(const Order& order, const Source& source, const std::string& folder);
  ~Child() { end(); }
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;
  /// Waits for the current attempt to finish.
  Report wait(core::Duration time);
  Report resume(const Command& command) {
    send_command(result_.get(), command);
    return wait(command.time);
  }
  void end();

 private:
  pid_t pid_ = 0;
  Fd result_;
  std::string error_;
};

Child::Child(const Order& order, const Source& source, const std::string& folder) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
    error_ = errno_text("socketpair", errno);
    return;
  }
  result_.reset(ends[0]);
  const Fd input(ends[1]);
  // Run the worker as the first process of a new PID namespace, so that its exit kills all of its descendants. Without
  // the privileges for that, they are killed as a process group.
  ::unshare(CLONE_NEWPID);
  pid_ = ::fork();
  if (pid_ < 0) error_ = errno_text("fork", errno);
  if (pid_ != 0) return;
  result_.reset();
  ::setpgid(0, 0);
  ::close(agent_fd);  // otherwise the agent would not see EOF
  ::open("/dev/null", O_WRONLY);
  host::write_all(input.get(), encode_report(fetch_confined(order, source, folder, input.get())));
  ::_exit(0);
}

void Child::end() {
  if (pid_ <= 0) return;
  ::kill(-pid_, SIGKILL);
  ::kill(pid_, SIGKILL);
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) continue;
  pid_ = 0;
}

Report Child::wait(core::Duration time) {
  using Clock = std::chrono::steady_clock;
  if (!error_.empty()) return {error_};
  const auto begin = Clock::now();
  while (true) {
    int timeout_ms = -1;
    if (time.count() > 0) {
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(time - (Clock::now() - begin)).count();
      if (left <= 0) return {"timed out after " + std::to_string(time / std::chrono::seconds(1)) + "s"};
      timeout_ms = static_cast<int>(std::min<std::int64_t>(left, std::numeric_limits<int>::max()));
    }
    pollfd waiting[2] = {{result_.get(), POLLIN, 0}, {agent_fd, 0, 0}};
    if (::poll(waiting, 2, timeout_ms) <= 0) continue;
    if (waiting[1].revents != 0) return {abandoned};
    char bytes[max_report_bytes];
    const auto count = ::read(result_.get(), bytes, sizeof bytes);
    const auto report = decode_report({bytes, count > 0 ? static_cast<std::size_t>(count) : 0});
    return report.value_or(Report{"the artifact download process was killed, possibly because it ran out of memory"});
  }
}

// Returns when the artifact is staged or no further attempt will be made. The worker has exited by then.
Report stage(const Order& order, const Source& source, const std::string& folder) {
  Child child(order, source, folder);
  Report report = child.wait(order.artifact.limits.time);
  while (report.can_resume()) {
    const auto command = report_and_wait(report);
    if (!command || command->kind != Command::Kind::attempt) return {abandoned};
    report = child.resume(*command);
  }
  return report;
}

// Returns the final report, after removing the staging area.
Report fetch(const Order& order) {
  const auto& artifact = order.artifact;
  const auto source = core::artifact::parse_source(artifact.source, artifact.options, artifact.mode);
  if (!source) return {source.error()};
  if (const auto parsed = Destination::parse(order); !parsed) return {parsed.error()};
  const auto workplace = Workplace::make(order, *source);
  if (!workplace) return {workplace.error()};
  if (Report report = stage(order, *source, workplace->path()); !report.error.empty()) return report;
  const auto command = report_and_wait({});
  if (!command || command->kind != Command::Kind::install) return {abandoned};
  const auto destination = Destination::open(order);
  if (!destination) return {destination.error()};
  return {install(*destination, workplace->path(), source->result)};
}

std::string read_order() {
  std::string bytes;
  char buffer[4096];
  ssize_t count = 0;
  ::lseek(order_fd, 0, SEEK_SET);
  while (bytes.size() <= max_order_bytes && (count = ::read(order_fd, buffer, sizeof buffer)) > 0)
    bytes.append(buffer, static_cast<std::size_t>(count));
  return bytes;
}

}  // namespace

int fetch_main(int, char**) {
  ::prctl(PR_SET_NAME, "nomad-fetch");
  ::prctl(PR_SET_DUMPABLE, 0);  // process memory contains headers and keys
  ::signal(SIGPIPE, SIG_IGN);
  // Removing a directory tree needs one descriptor per level.
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
  const auto order = decode_order(read_order());
  if (!order) return 2;
  host::write_all(agent_fd, encode_report(fetch(*order)));
  // Skip exit handlers, because the agent's state was never initialized in this process.
  ::_exit(0);
}

}  // namespace io_real::fetch
