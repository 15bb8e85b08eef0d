// `nomad var lock` runs a local program while holding a variable lock.
#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>

#include <spawn.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "agent/cli/commands.hpp"
#include "agent/cli/variables/var_format.hpp"
#include "agent/cli/variables/var_spec.hpp"
#include "core/describe/text.hpp"

namespace agent::cli {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t child_poll_interval = 50'000'000;  // nanoseconds
constexpr std::int64_t lock_retry_delay = 1'000'000'000;  // nanoseconds to wait after a server error
constexpr std::int64_t shortest_wait = 1'000'000;         // nanoseconds

// The signal to forward to the child process, or 0.
volatile std::sig_atomic_t caught_signal = 0;
void catch_signal(int signal) { caught_signal = signal; }

struct LockFlags {
  core::Duration ttl = 15s;
  core::Duration delay = 15s;
  core::Duration backoff{};
  std::int64_t tries = 5;
  bool shell = true, early_return = false, verbose = false;
};

std::expected<pid_t, std::string> started(const std::vector<std::string>& words, bool in_shell) {
  std::vector<std::string> command = words;
  if (in_shell) {
    const char* const shell = std::getenv("SHELL");
    command = {shell != nullptr && *shell != '\0' ? shell : "/bin/sh", "-c", join(words, " ")};
  }
  std::vector<char*> arguments;
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  pid_t out = 0;
  const int error = posix_spawnp(&out, arguments[0], nullptr, nullptr, arguments.data(), environ);
  if (error != 0) return std::unexpected(std::string(std::strerror(error)));
  return out;
}

std::vector<pid_t> children_of(pid_t process) {
  std::vector<pid_t> out;
  std::error_code error;
  for (std::filesystem::directory_iterator thread(fmt::format("/proc/{}/task", process), error), end; thread != end;
       thread.increment(error)) {
    std::ifstream children(thread->path() / "children");
    for (pid_t child = 0; children >> child;) out.push_back(child);
  }
  return out;
}

// The program shares our process group, so that it can read the terminal. A shell that a signal ends passes it on to
// nobody, so we adopt the orphans and send them the same signal.
class LockedProgram {
 public:
  explicit LockedProgram(pid_t process) : process_(process) {}

  void signal(int number) {
    if (signal_ == SIGKILL) return;
    signal_ = number;
    signalled_ = {process_};
    if (!status_) kill(process_, number);
  }
  /// Returns the program's wait status once it has ended, and after a signal also all its descendants.
  std::optional<int> poll() {
    int status = 0;
    pid_t ended = 0;
    while ((ended = waitpid(-1, &status, WNOHANG)) > 0)
      if (ended == process_) status_ = status;
    if (signal_ == 0 || ended < 0) return status_;
    for (const pid_t orphan : children_of(getpid()))
      if (signalled_.insert(orphan).second) kill(orphan, signal_);
    return std::nullopt;
  }

 private:
  pid_t process_;
  std::optional<int> status_;
  int signal_ = 0;
  std::set<pid_t> signalled_;
};

class VariableLock {
 public:
  VariableLock(Call& call, const VarSpec& spec, const LockFlags& flags) : call_(call), flags_(flags) {
    path_ = var_path(spec.path);
    body_ = var_body(spec);
    if (spec.items.empty()) body_.get_object().erase("Items");  // keep the existing items
    body_.get_object()["Lock"] = {{"TTL", core::describe::duration_text(flags.ttl)},
                                  {"LockDelay", core::describe::duration_text(flags.delay)}};
  }

  /// Tries to acquire the lock. Returns false if the lock is already held.
  std::expected<bool, std::string> acquire() {
    const auto done = ask("lock-acquire");
    if (!done && done.error().status == 409) return false;
    if (!done) return std::unexpected(done.error().text);
    body_.get_object()["Lock"] = at(*done, "Lock");
    return true;
  }
  std::int64_t renewal_time() const { return confirmed_at_ + flags_.ttl.count() / 10 * 7; }
  /// Gives up before the servers can give the lock to somebody else.
  std::expected<void, std::string> renew() {
    const auto done = ask("lock-renew", confirmed_at_ + (flags_.ttl + flags_.delay / 2).count());
    if (!done) return std::unexpected(done.error().text);
    return {};
  }
  std::expected<void, std::string> release() {
    body_.get_object().erase("Items");
    const auto done = ask("lock-release", call_.io().now() + flags_.ttl.count());
    if (!done) return std::unexpected("lock release: " + done.error().text);
    return {};
  }

 private:
  // Sends a lock operation. Retries up to -max-retry times after connection errors and 5xx responses.
  std::expected<Json, ApiError> ask(const std::string& operation, std::optional<std::int64_t> deadline = {}) {
    for (std::int64_t left = flags_.tries;; --left) {
      const std::int64_t sent_at = call_.io().now();
      if (deadline && sent_at >= *deadline) return std::unexpected(ApiError{0, "the lock has expired"});
      call_.api().options().patience =
          deadline ? std::min(flags_.ttl / 5, core::Duration(*deadline - sent_at)) : flags_.ttl;
      auto done = call_.api().put(path_, {{operation, ""}}, &body_);
      if (done) confirmed_at_ = sent_at;
      if (deadline && call_.io().now() + lock_retry_delay >= *deadline) return done;
      if (done || left <= 0 || (done.error().status != 0 && done.error().status < 500)) return done;
      call_.io().sleep(lock_retry_delay);
    }
  }

  Call& call_;
  const LockFlags& flags_;
  std::string path_;
  Json body_;
  std::int64_t confirmed_at_ = 0;  // when the last successful request was sent
};

// Runs the program and renews the lock until the program exits. Kills the program if the lock is lost. Errors are
// returned, not printed.
std::expected<void, std::string> run_locked(Call& call, VariableLock& lock, const LockFlags& flags,
                                            const std::vector<std::string>& words) {
  struct sigaction action{};
  action.sa_handler = catch_signal;
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  const auto process = started(words, flags.shell);
  if (!process) return std::unexpected("error executing protected function " + process.error());
  LockedProgram program(*process);
  std::string lost;
  for (;;) {
    if (const int signal = caught_signal; signal != 0) {
      caught_signal = 0;
      program.signal(signal);
    }
    if (const auto ended = program.poll()) {
      const int status = *ended;
      if (!lost.empty()) return std::unexpected("error renewing the lease: " + lost + "; the program was killed");
      if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return {};
      return std::unexpected(fmt::format(
          "error executing protected function {} {}",
          WIFEXITED(status) ? "exit status" : "signal:", WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status)));
    }
    if (lost.empty() && call.io().now() >= lock.renewal_time()) {
      if (const auto renewed = lock.renew(); !renewed) {
        lost = renewed.error();
        program.signal(SIGKILL);
      }
    }
    call.io().sleep(child_poll_interval);
  }
}

}  // namespace

int var_lock(Call& call) {
  LockFlags flags;
  call.flags.add("ttl", flags.ttl, "How long the variable stays locked without a renewal.");
  call.flags.add("delay", flags.delay, "How long an expired lock stays unavailable before it can be acquired again.");
  call.flags.add("max-retry", flags.tries, "Maximum number of retries after connection or server errors.");
  call.flags.add("early-return", flags.early_return, "Exit instead of waiting if the lock is already held.");
  call.flags.add("backoff", flags.backoff, "Time between attempts to acquire the lock. Default 1.1 times the TTL.");
  call.flags.add("shell", flags.shell, "Run the program with $SHELL, or else /bin/sh. Default true.");
  call.flags.add("verbose", flags.verbose, "Print progress messages to standard error.");
  std::string form;
  call.flags.add("out", form, "Has no effect, as in Nomad: the variable is not printed.", "format");
  if (!call.parse()) return call.exit();
  if (call.api().options().name_space == "*") return call.fail(no_wildcard);
  if (call.args.size() < 2)
    return call.usage(fmt::format("Not enough arguments (expected >2, got {})", call.args.size()));
  if (!call.io().runs_programs) return call.fail("Running external programs is disabled");

  const auto note = [&](const std::string& words) {
    if (flags.verbose) call.io().err(words + "\n");
  };
  VarSpecReader reader(call, "json", note);
  std::vector<std::string> args = call.args;
  const auto spec = reader.take(args, false);
  if (!spec) return call.fail(spec.error());
  if (args.empty()) return call.fail("need an executable to run");
  VariableLock lock(call, *spec, flags);
  note("Attempting to acquire lock");
  for (;;) {
    const auto acquired = lock.acquire();
    if (!acquired) return call.fail("Lock error:locks: " + acquired.error());
    if (*acquired) break;
    if (flags.early_return) return 0;
    call.io().sleep(std::max(shortest_wait,
                             flags.backoff > core::Duration{} ? flags.backoff.count() : flags.ttl.count() / 10 * 11));
  }
  note("Variable locked, ready to execute: " + join(args, " "));
  const auto ran = run_locked(call, lock, flags, args);
  note("Releasing the lock");
  const auto released = lock.release();
  if (!ran) return call.fail("Lock error:locks: " + ran.error());
  return released ? 0 : call.fail("Lock error:" + released.error());
}

}  // namespace agent::cli
