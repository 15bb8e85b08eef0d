// The supervisor: a small process of ours between the agent and one task, which outlives the agent. It is a small
// program that the agent carries within itself (supervisor_program.hpp), in a session of its own.
//
// It writes the task's output to rotated files, waits for the task, ends what the task left behind, and records how it
// ended (task_record.hpp). It listens to one order only, a queued SIGRTMIN whose value is the signal for the task's
// main process; SIGKILL means all of the task's processes, wherever they have gone. Every other signal is blocked.
//
// Descriptor 0 holds its spec (a memory file), descriptor 1 is a pipe for its one StartReport. The task is let go
// only when the record is written and the agent still listens, so no task ever runs that no record tells of.
// Descriptor 0 then becomes the pipe of tasks/end_notice.hpp.
#pragma once

#include <cstddef>

namespace io_real::host {

inline constexpr const char* supervise_argument = "__supervise";
/// Where the path of its record is among a supervisor's arguments, after its allocation and task.
inline constexpr std::size_t supervisor_record_argument = 4;

/// What a program that makes a Host must call first thing in main() when argv[1] is `__supervise`, before anything
/// that costs memory, and return the result of.
int supervise_main(int argc, char** argv);

}  // namespace io_real::host
