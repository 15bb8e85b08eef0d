// Reads and writes files for a task. Symlinks cannot escape the task directory and the shared directory.
#pragma once

#include <filesystem>

#include "core/world/work.hpp"

namespace io_real::host {

/// Writes a file atomically. The task's record in `state_dir` shows whether the task has an isolated root.
core::world::TaskFileWritten write_task_file(const std::filesystem::path& alloc_dir,
                                             const std::filesystem::path& state_dir,
                                             const core::world::WriteTaskFile& write);
core::world::TaskFileRead read_task_file(const std::filesystem::path& alloc_dir, const core::world::ReadTaskFile& read);

/// Writes `signal.message` to the task's Unix socket `signal.socket`. Returns false if the connection or the write
/// fails.
bool write_to_task_socket(const std::filesystem::path& alloc_dir, const core::world::SignalTask& signal);

}  // namespace io_real::host
