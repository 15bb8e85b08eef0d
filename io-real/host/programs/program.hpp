// Runs a short program on the host or inside a task. The program starts through a helper process (spawn.hpp), which
// first enters the task's cgroups, namespaces and root if there is a task. The program is killed when the agent exits.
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
/// The helper's exit code when it could not execute the program. Shells use the same code.
inline constexpr int exit_not_executed = 126;
inline constexpr int exit_not_found = 127;
inline constexpr int exit_no_resources = 125;

/// A running program. The caller polls its descriptors for readability.
struct StartedProgram {
  pid_t pid = 0;
  Fd process;  // readable when the process has exited
  Fd output;
  Fd errors;
  Fd failure;  // yields an error message if exec failed
};

/// Starts the program. This call blocks for a few milliseconds. `path`, such as "/usr/bin:/bin", is the host's search
/// path for commands without a slash.
std::expected<StartedProgram, Failure> start_program(const std::filesystem::path& state_dir, const std::string& path,
                                                     const core::world::RunProgram& program);

/// An interactive command inside a task. With a terminal, `input` and `output` are both the PTY master, and `errors` is
/// unused.
struct StartedSession {
  pid_t pid = 0;
  Fd process;
  Fd input;
  Fd output;
  Fd errors;
  Fd failure;
};

/// Like start_program, for an exec session. The command gets the task's environment.
std::expected<StartedSession, std::string> start_session(const std::filesystem::path& state_dir,
                                                         const core::world::OpenSession& session);

/// Kills the program's process group. The caller must still reap the program.
void kill_program(pid_t pid);

/// Waits for the program and returns its exit code, or 128 plus the signal number.
int wait_for_program(pid_t pid);

/// The entry point of the helper process.
int program_main();

}  // namespace io_real::host
