// The text of a log line, for the agent's log and for `monitor` alike.
#pragma once

#include <string>

#include "core/world/process.hpp"

namespace core::world {

/// "nomad.raft: entering leader state: leader=n1 term=2": what follows the time and the level, without the line's end.
/// Values with spaces are quoted. Those with line breaks go below, indented, so users' text never begins a line.
std::string log_text(const Logged& logged);

}  // namespace core::world
