// Commands inside of tasks: exec sessions, script checks, change scripts.
//
// `echo`, `true`, `false`, `sleep`, `exit` and `cat` without arguments do what they do, also in `sh -c "a; b"`. Any
// other command stands for a check of the task: it prints nothing, and exits with 0 if the task is healthy, else
// with 2.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace io_sim {

struct CommandResult {
  std::string output;
  std::int32_t exit_code = 0;
  core::Duration takes{};
  bool copies_input = false;  // to its output; it ends when the input does
};

CommandResult run_command(const std::vector<std::string>& argv, bool task_is_healthy);

}  // namespace io_sim
