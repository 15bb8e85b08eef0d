// Evaluates the `version` and `semver` constraint operators, for versions with up to three numeric parts.
#pragma once

#include <optional>
#include <string>

namespace simulator::promises {

/// `ranges` is a list such as ">= 1.2, < 2". Returns nullopt if the result is unknown.
std::optional<bool> is_in_ranges(const std::string& version, const std::string& ranges, bool is_semver);

}  // namespace simulator::promises
