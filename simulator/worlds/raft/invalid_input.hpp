// Events that no correct peer or owner produces. Raft must ignore them.
#pragma once

#include <optional>
#include <string>

#include "core/raft/raft.hpp"

namespace simulator::worlds {

/// Gives each kind of invalid event to a copy of `server`. Returns a description of the first that has any effect
/// other than a log line.
std::optional<std::string> find_accepted_invalid_input(const core::raft::Raft& server, core::Instant now);

}  // namespace simulator::worlds
