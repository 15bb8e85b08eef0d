// Counts the instructions that a function executes. Unlike its time, that does not depend on the machine's load.
#pragma once

#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdint>
#include <optional>

namespace tests {

/// Single-steps `work` in a child process, so its effects are lost, and each instruction takes microseconds. Returns
/// nullopt if the process cannot be traced, or if `work` does not return.
template <class Work>
std::optional<std::uint64_t> instructions_of(const Work& work) {
  const pid_t child = ::fork();
  if (child < 0) return std::nullopt;
  if (child == 0) {
    if (::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) ::_exit(1);
    ::kill(::getpid(), SIGSTOP);
    work();
    ::kill(::getpid(), SIGSTOP);
    ::_exit(0);
  }
  int status = 0;
  const auto stops = [&] { return ::waitpid(child, &status, 0) == child && WIFSTOPPED(status); };
  if (!stops()) return std::nullopt;
  std::uint64_t count = 0;
  do {
    if (::ptrace(PTRACE_SINGLESTEP, child, nullptr, nullptr) != 0) break;
    if (!stops()) return std::nullopt;
    ++count;
  } while (WSTOPSIG(status) == SIGTRAP);
  const bool has_returned = count > 0 && WSTOPSIG(status) == SIGSTOP;
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  return has_returned ? std::optional(count) : std::nullopt;
}

}  // namespace tests
