// The `config` block of a task of the simulated driver: `command` and `args`, as for raw_exec. Both are optional.
#pragma once

#include <string_view>

#include "io-sim/host/task_life.hpp"
#include "io-sim/plugins/message.hpp"

namespace io_sim::plugins {

/// Returns the schema as an hclspec.
Message task_config_schema();
/// Sets the command and its arguments from the agent's MessagePack. Anything but the schema's form fails a check.
void read_task_config(std::string_view msgpack, Launch& launch);

}  // namespace io_sim::plugins
