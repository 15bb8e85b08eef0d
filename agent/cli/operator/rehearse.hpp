// The flags that `nomad operator rehearse` and `nomad-sim rehearse` share. Only the simulator acts on them.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/config/flags.hpp"

namespace agent::cli {

inline constexpr std::string_view rehearse_help =
    "Copies the region's nodes, jobs and allocations into the simulator, plays a story there, and tells what stays "
    "up.\n"
    "It changes nothing in the cluster. The story is given by flags, by a scenario file, or both.\n"
    "Exits with 1 if an expectation failed, with 2 after an error, and with 4 if the answer may be too good.";

struct RehearseFlags {
  std::vector<std::pair<std::string, std::string>> given;  // name and value, in order; a switch is "true" or "false"

  void add_to(config::Flags& flags);
};

}  // namespace agent::cli
