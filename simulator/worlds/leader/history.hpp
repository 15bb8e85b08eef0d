// Runs generated workloads against the server logic only (see README.md).
//
// A history consists of lists of numbers: one for the cluster and one per step. Every combination of numbers is a valid
// history, and a missing number counts as 0, the simplest choice. This lets RapidCheck and cut_down() shrink a failing
// history.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/drive/generated/mix.hpp"
#include "simulator/rules/jobs/promises.hpp"

namespace simulator::quick {

using Numbers = std::vector<std::uint32_t>;

struct History {
  Numbers cluster;
  std::vector<Numbers> steps;
  friend bool operator==(const History&, const History&) = default;
};

/// Generates a history of 1 to `most_steps` steps.
History draw_history(std::uint64_t seed, std::size_t most_steps);

struct Played {
  std::optional<promises::Broken> broken;
  std::string story;       // a text log of the run; empty with Telling::nothing
  std::uint64_t hash = 0;  // hash of the final state
  std::uint64_t commands = 0;
  std::uint64_t requests = 0;
  std::uint64_t refused = 0;  // rejected requests
  std::uint64_t placed = 0;   // allocations placed
};
enum class Telling { nothing, steps, everything };
Played play(const History& history, const generated::Mix& mix, Telling telling = Telling::nothing);

/// Returns a smaller history that breaks the same promise. `history` must break a promise.
History cut_down(History history, const generated::Mix& mix);

}  // namespace simulator::quick
