// Runs a program and waits for it.
#pragma once

#include <string>
#include <vector>

namespace io_real::fetch {

struct Ran {
  int exit_code = -1;  // -1 if the program failed to start or was killed by a signal
  std::string output;  // the tail of the combined stdout and stderr
};

/// Runs the program in the working directory `folder`. `argv[0]` is looked up in PATH.
Ran run_program(const std::vector<std::string>& argv, const std::string& folder);

}  // namespace io_real::fetch
