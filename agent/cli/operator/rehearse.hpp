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
  std::vector<std::pair<std::string, std::string>> given;  // name and value, in order; a switch is "true" or "false"

  void add_to(config::Flags& flags);
};

}  // namespace agent::cli
