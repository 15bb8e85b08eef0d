// A small world runs one part of the product with models around it. One run is called a history. It is a function of
// its choices, so the search, the minimiser and replay files work for every small world (README.md).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "io-sim/choices.hpp"
#include "simulator/rules/violation.hpp"

namespace simulator::worlds {

/// How much of a history is written to its story. It must not change the run.
enum class Detail { nothing, steps, everything };

struct Outcome {
  std::optional<checkers::Violation> violation;
  std::string story;
  std::uint64_t hash = 0;  // differs between runs that behaved differently
  std::uint64_t steps = 0;
  std::uint64_t requests = 0;
  std::uint64_t refused = 0;
  std::uint64_t produced = 0;                       // see SmallWorld::product
  std::map<std::string, std::uint64_t> situations;  // how often each was reached, for --coverage
};

struct SmallWorld {
  std::string_view name;     // of its command, and in replay files and "Hunted in:"
  std::string_view about;    // for --help
  std::string_view product;  // what Outcome::produced counts: "allocations". Empty: the summary has no counts
  std::uint64_t default_seeds;
  std::uint64_t default_steps;
  Outcome (*play)(io_sim::Choices& choices, std::size_t max_steps, Detail detail);
};

/// The highest `max_steps` that commands and replay files accept.
inline constexpr std::size_t step_limit = 1000;

/// Returns one stream for each step of a history. The first choice of the stream "step/N" says whether that step is
/// taken, so the minimiser removes a step by removing its stream, and the other steps stay as they are.
inline std::vector<io_sim::Stream> draw_steps(io_sim::Choices& choices, std::size_t max_steps) {
  const double share = 0.2 + 0.8 * choices.stream("length").unit();
  std::vector<io_sim::Stream> steps;
  for (std::size_t i = 0; i < max_steps; ++i) {
    io_sim::Stream step = choices.stream("step", std::to_string(i));
    if (step.chance(share)) steps.push_back(std::move(step));
  }
  return steps;
}

}  // namespace simulator::worlds
