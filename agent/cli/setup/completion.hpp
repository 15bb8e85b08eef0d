// Shell completion. With `complete -C nomad nomad`, bash runs this program with the command line in COMP_LINE and the
// cursor position in COMP_POINT, and reads one candidate per line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/streams.hpp"

namespace agent::cli {

/// Returns the subcommands, flags or IDs that can complete `line`. Returns no candidates for files and free-form
/// values, or if the agent does not respond within a second.
std::vector<std::string> completions(std::string_view line, Streams& io);

/// If the shell started the program for completion, prints the candidates and returns true.
bool complete_for_shell(Streams& io);

}  // namespace agent::cli
