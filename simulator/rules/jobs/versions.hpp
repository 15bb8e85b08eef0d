// Evaluates the `version` and `semver` constraint operators, for versions with up to three numeric parts.
#pragma once

#include <optional>
#include <string>

namespace simulator::promises {

/// Returns whether `version` satisfies all of `ranges`, a list such as ">= 1.2, < 2". Returns nullopt if this checker
/// cannot decide.
std::optional<bool> is_in_ranges(const std::string& version, const std::string& ranges, bool is_semver);

}  // namespace simulator::promises
