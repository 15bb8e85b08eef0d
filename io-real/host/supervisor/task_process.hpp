// The child of a supervisor on its way to becoming the task: output, groups, root, user, and at last its program.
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

/// What a child says to its supervisor before it executes the task's program: what the task has to do without, or why
/// it cannot start. Nothing more comes once it executes.
struct ChildWord {
  int error = 0;  // errno
  bool failed = false;
  std::string what;
};
/// The next of them; nothing when the child has none left to say.
std::optional<ChildWord> hear_child(const Fd& words);

struct ChildPipes {
  Pipe gate;   // the child waits here until its supervisor lets it go
  Pipe words;  // what it says
  Fd output;   // the task's; empty: nobody keeps it
  Fd errors;
};

/// Never returns. Takes the ends of the pipes that are the child's and closes the others.
[[noreturn]] void become_task(const SupervisorSpec& spec, const std::string& cgroup, ChildPipes& pipes);

/// Executes a file with signals as a fresh program expects them. Returns only when that failed, with errno set.
void execute_file(const std::string& path, std::vector<std::string> argv, std::vector<std::string> env);

}  // namespace io_real::host
