// What the shell offers after TAB. bash asks as `complete -C nomad nomad` tells it to: it runs the program with the
// line that is being typed in COMP_LINE and the cursor's place in it in COMP_POINT, and reads one word a line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/streams.hpp"

namespace agent::cli {

/// The words that can stand where `line` ends: subcommands, flags, and the ids that the agent knows. None where a file
/// or a value of the user's own is wanted, or where no agent answers within a second.
std::vector<std::string> completions(std::string_view line, Streams& io);

/// Answers the shell, if it is what started the program.
bool complete_for_shell(Streams& io);

}  // namespace agent::cli
