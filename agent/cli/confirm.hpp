// Confirmation prompt for irreversible actions.
#pragma once

#include <optional>
#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

/// Prompts the user and returns nullopt if the reply is exactly `y`. Otherwise prints `cancelled` or an error and
/// returns the exit code.
std::optional<int> refused(Call& call, const std::string& question, const std::string& cancelled,
                           std::string_view yes_flag = "-yes");

}  // namespace agent::cli
