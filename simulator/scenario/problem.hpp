// What is wrong with a scenario: where, what was found, what would have been right.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/nearest.hpp"

namespace simulator {

/// Line and column of a file, both from 1.
struct Place {
  int line = 1;
  int column = 1;
  std::size_t file = 0;  // of those that were read: 0 is the scenario itself, the others are what it includes
};

/// A place further on in the same line.
inline Place moved(Place place, std::size_t offset) {
  place.column += static_cast<int>(offset);
  return place;
}

struct Problem {
  Place place;
  std::string found;   // "\"crsh\""
  std::string wanted;  // "an action"
  std::string hint;    // "crash"; empty: nothing is near

  /// "scenarios/a.yaml:3:5: found \"crsh\", expected an action (did you mean crash?)"
  std::string text(std::string_view file) const;
};

using core::base::nearest;

/// "a, b or c".
std::string one_of(const std::vector<std::string_view>& words);

}  // namespace simulator
