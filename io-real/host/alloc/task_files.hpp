// Files that the agent writes and reads for a task. Whatever links the task has put there, none leads out of its
// own folder and the shared one.
#pragma once

#include <filesystem>

#include "core/world/work.hpp"

namespace io_real::host {

/// The records in `state_dir` tell whether the task runs in a root of its own.
core::world::TaskFileWritten write_task_file(const std::filesystem::path& alloc_dir,
                                             const std::filesystem::path& state_dir,
                                             const core::world::WriteTaskFile& write);
core::world::TaskFileRead read_task_file(const std::filesystem::path& alloc_dir, const core::world::ReadTaskFile& read);

/// Writes the signal's message to its socket. False when nobody listens there.
bool write_to_task_socket(const std::filesystem::path& alloc_dir, const core::world::SignalTask& signal);

}  // namespace io_real::host
