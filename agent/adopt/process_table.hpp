// Lists the machine's processes, and ends them. A process is signalled only through a descriptor that was checked
// against its start time.
#pragma once

#include <string>
#include <vector>

#include "core/adoption/processes.hpp"
#include "core/adoption/steps.hpp"

namespace agent::adopt {

/// Leaves zombies out. Open files below `alloc_dir` are named by that path, even if it has symlinks.
std::vector<core::adoption::Process> list_processes(const std::string& alloc_dir);

/// These return an error message, or "" once the processes are gone.
std::string stop_tasks(const core::adoption::StopTasks& step);
std::string kill_processes(const std::vector<core::adoption::ProcessId>& processes);

}  // namespace agent::adopt
