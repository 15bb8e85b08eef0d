// Suggests a correction for a misspelled word.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace core::base {

/// Returns the word in `known` that is closest to `word`, or "" if none is close enough.
std::string nearest(std::string_view word, const std::vector<std::string_view>& known);

}  // namespace core::base
