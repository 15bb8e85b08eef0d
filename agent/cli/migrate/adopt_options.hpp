// The flags of `nomad operator migrate adopt`. The command itself is in agent/adopt, because it changes the machine and
// the simulator links this library.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/call.hpp"

namespace agent::cli::migrate {

struct AdoptOptions {
  std::vector<std::string> config_paths;
  std::string snapshot;
  std::string leave_behind;
  bool first_server = false;
  bool accept_changes = false;
  bool dry_run = false;
  bool undo = false;
  bool verbose = false;
};

/// Like Call::parse(): if it returns false, return call.exit().
bool parse_adopt_options(Call& call, AdoptOptions& into);

}  // namespace agent::cli::migrate
