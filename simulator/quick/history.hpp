// Generated workloads on the servers' logic alone (README.md).
//
// A history is lists of numbers: one for the cluster, one for each step. Any lists are a valid history, and a number
// that is missing counts as 0, the simplest. So RapidCheck and cut_down() can make a failing one smaller.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/generated/mix.hpp"
#include "simulator/promises/promises.hpp"

namespace simulator::quick {

using Numbers = std::vector<std::uint32_t>;

struct History {
  Numbers cluster;
  std::vector<Numbers> steps;
  friend bool operator==(const History&, const History&) = default;
};

/// With 1 to `most_steps` steps.
History draw_history(std::uint64_t seed, std::size_t most_steps);

struct Played {
  std::optional<promises::Broken> broken;
  std::string story;       // if it was asked for
  std::uint64_t hash = 0;  // of the last state
  std::uint64_t commands = 0;
  std::uint64_t requests = 0;
  std::uint64_t refused = 0;  // of the requests
  std::uint64_t placed = 0;   // allocations
};
enum class Telling { nothing, steps, everything };
Played play(const History& history, const generated::Mix& mix, Telling telling = Telling::nothing);

/// A smaller history that breaks the same promise. `history` breaks one.
History cut_down(History history, const generated::Mix& mix);

}  // namespace simulator::quick
