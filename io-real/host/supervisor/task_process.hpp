// Runs in the supervisor's forked child: sets up output, cgroups, root and user, then executes the task's program.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

struct Pipe {
  Fd read;
  Fd write;
};
bool open_pipe(Pipe& pipe);

/// A warning or startup error that the child sends to its supervisor before exec.
struct ChildMessage {
  int error = 0;  // errno
  bool failed = false;
  std::string what;
};
/// Reads the child's next message. Returns nullopt when the pipe is closed.
std::optional<ChildMessage> read_child_message(const Fd& words);

struct ChildPipes {
  Pipe gate;   // the child blocks on this until the supervisor releases it
  Pipe words;  // messages from the child
  Fd output;   // the task's output; empty to discard it
  Fd errors;
};

/// Sets up the child and executes the task's program. Keeps the child's ends of the pipes and closes the others.
[[noreturn]] void become_task(const SupervisorSpec& spec, const std::string& cgroup, ChildPipes& pipes);

/// Resets signal handling and executes a file. Returns only on failure, with errno set.
void execute_file(const std::string& path, std::vector<std::string> argv, std::vector<std::string> env);

}  // namespace io_real::host
