// The agent's helper for volumes on a simulated host. Every CSI plugin is healthy, attaches and stages.
#pragma once

#include <string>
#include <string_view>
#include "core/world/work.hpp"

namespace io_sim {

/// What the program is asked to do (core/world/volume_program.hpp); empty when it is another program.
std::string_view volume_operation(const core::world::RunProgram& program);
/// What it prints.
std::string volume_output(const core::world::RunProgram& program);

}  // namespace io_sim
