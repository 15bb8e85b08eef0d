// Reads the kernel's usage counters for the host and for tasks (core/world/usage.hpp).
#pragma once

#include <filesystem>

#include "core/world/usage.hpp"

namespace io_real::host {

/// Reads the host's CPU, memory and disk usage. Blocks if a file system is unresponsive.
core::world::HostMeasured measure_host(const std::filesystem::path& alloc_dir, const core::world::MeasureHost& what);

/// Reads a task's usage. The task is looked up through its record in `state_dir`.
core::world::TaskMeasured measure_task(const std::filesystem::path& state_dir, const core::world::MeasureTask& what);

}  // namespace io_real::host
