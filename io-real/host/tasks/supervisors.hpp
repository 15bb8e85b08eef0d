// Finds the supervisors of any agent on this host by scanning the process list instead of the records.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "core/world/work.hpp"

namespace io_real::host {

/// Returns the path of a supervisor's record. It is empty if the process is not a supervisor, or is from an older
/// release that does not expose the path.
std::filesystem::path record_kept_by(std::int64_t pid);

/// Returns the running tasks whose records are below `state_dir`, sorted by key.
core::world::TasksFound find_tasks(const std::filesystem::path& state_dir, core::world::WorkToken token);

/// Makes the supervisors kill their tasks, and waits for them.
void kill_found_tasks(const std::vector<core::world::FoundTask>& tasks);

}  // namespace io_real::host
