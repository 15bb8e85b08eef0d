// The flags that `nomad operator rehearse` and `nomad-sim rehearse` share. Only the simulator acts on them.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/config/flags.hpp"

namespace agent::cli {

inline constexpr std::string_view rehearse_help =
    "Copies the region's nodes, jobs and allocations into the simulator, runs a scenario, and reports\n"
    "which jobs stay available. The real cluster is not changed. Define the scenario with flags, a\n"
    "scenario file, or both. Exits with 1 if an expectation failed, 2 on error, and 4 if the result may\n"
    "be too optimistic.";

struct RehearseFlags {
  // The name and value of each flag, in command-line order. The value of a boolean flag is "true" or "false".
  std::vector<std::pair<std::string, std::string>> given;

  void add_to(config::Flags& flags);
};

}  // namespace agent::cli
