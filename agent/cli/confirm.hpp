// A question before something that cannot be taken back.
#pragma once

#include <optional>
#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

/// Asks, and takes an exact `y` alone for a yes. Anything else: the exit code, after `cancelled` or the reason was
/// told.
std::optional<int> refused(Call& call, const std::string& question, const std::string& cancelled,
                           std::string_view yes_flag = "-yes");

}  // namespace agent::cli
