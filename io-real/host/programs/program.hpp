// A program that is run for what it says and does, on the host or inside a task. It starts in a helper process
// (spawn.hpp), which enters the task's groups, namespaces and root first, and is killed when the agent ends.
#pragma once

#include <sys/types.h>

#include <expected>
#include <filesystem>
#include <string>

#include "core/world/session.hpp"
#include "core/world/work.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::host {

inline constexpr const char* program_argument = "program";
/// How the helper exits when it has written a `failure`, as a shell does.
inline constexpr int exit_not_executed = 126;
inline constexpr int exit_not_found = 127;

/// All descriptors are readable when there is something to know.
struct StartedProgram {
  pid_t pid = 0;
  Fd process;  // it has ended
  Fd output;
  Fd errors;
  Fd failure;  // why it could not be executed, as text; nothing when it was
};

/// Blocks for a few milliseconds. `path` is where a bare name is looked up on the host ("/usr/bin:/bin").
std::expected<StartedProgram, Failure> start_program(const std::filesystem::path& state_dir, const std::string& path,
                                                     const core::world::RunProgram& program);

/// A command inside a task that somebody talks to. With a terminal `input` and `output` are both its other end, and
/// there are no `errors`.
struct StartedSession {
  pid_t pid = 0;
  Fd process;
  Fd input;
  Fd output;
  Fd errors;
  Fd failure;
};

/// The same for a session, which has the task's environment.
std::expected<StartedSession, std::string> start_session(const std::filesystem::path& state_dir,
                                                         const core::world::OpenSession& session);

/// Kills it and what it has started, unless that left its process group. It has to be waited for still.
void kill_program(pid_t pid);

/// Waits for its end and tells how it ended, as a shell counts: 128 + the signal.
int wait_for_program(pid_t pid);

/// The helper's main.
int program_main();

}  // namespace io_real::host
