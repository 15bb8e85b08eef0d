// Simulates commands that run inside tasks: exec sessions, script checks and change scripts.
//
// `echo`, `true`, `false`, `sleep`, `exit` and `cat` (without arguments) behave as usual, also in `sh -c "a; b"`. Any
// other command acts as a health check: it prints nothing, and exits with 0 if the task is healthy and 2 otherwise.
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
  bool copies_input = false;  // whether the command echoes its input until EOF
};

CommandResult run_command(const std::vector<std::string>& argv, bool task_is_healthy);

}  // namespace io_sim
