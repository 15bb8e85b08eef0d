// The supervisors that run on this machine, whoever's they are: told by the list of processes, not by records.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "core/world/work.hpp"

namespace io_real::host {

/// The path of the record that this supervisor keeps. Empty when the process is none, or of an older program, which
/// does not say.
std::filesystem::path record_kept_by(std::int64_t pid);

/// The tasks whose supervisors keep their records below this folder, in the order of their keys.
core::world::TasksFound find_tasks(const std::filesystem::path& state_dir, core::world::WorkToken token);

/// Has their supervisors kill them, and waits for that.
void kill_found_tasks(const std::vector<core::world::FoundTask>& tasks);

}  // namespace io_real::host
