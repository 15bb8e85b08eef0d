// Makes up strings that match a regular expression, for constraints with the operator `regexp`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace simulator::trial {

/// Returns a short string that probably matches `pattern`; the caller has to check it. Different values of `variant`
/// choose different alternatives and different members of character classes.
std::string pattern_example(std::string_view pattern, std::size_t variant);

}  // namespace simulator::trial
