// Formats log lines for both the agent's log and `nomad monitor`.
#pragma once

#include <string>

#include "core/world/process.hpp"

namespace core::world {

/// Formats the part of a line after the time and level, without a newline: "nomad.raft: entering leader state:
/// leader=n1 term=2". Values with spaces are quoted. Multi-line values are indented below, so user input never starts a
/// line.
std::string log_text(const Logged& logged);

}  // namespace core::world
