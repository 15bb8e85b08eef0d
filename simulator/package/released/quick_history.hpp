// For programs written against simulator/quick/history.hpp: histories as lists of numbers. New code uses Choices.
#pragma once

#include "core/base/rng.hpp"
#include "simulator/search/ddmin.hpp"
#include "simulator/worlds/leader/history.hpp"

namespace simulator::quick {

using Numbers = io_sim::Values;

struct History {
  Numbers cluster;
  std::vector<Numbers> steps;
  friend bool operator==(const History&, const History&) = default;
};

inline History draw_history(std::uint64_t seed, std::size_t most_steps) {
  core::Rng rng(seed);
  const auto draw = [&] { return static_cast<std::uint32_t>(rng.next()); };
  History out{Numbers(8), {}};
  std::ranges::generate(out.cluster, draw);
  out.steps.assign(1 + rng.below(most_steps), Numbers(240));
  for (Numbers& step : out.steps) std::ranges::generate(step, draw);
  return out;
}

inline Played play(const History& history, const generated::Mix& mix, Telling telling = Telling::nothing) {
  io_sim::Script script{{"cluster", history.cluster}};
  for (std::size_t i = 0; i < history.steps.size(); ++i) {
    Numbers& step = script["step/" + std::to_string(i)] = history.steps[i];
    step.insert(step.begin(), 1);  // the step is taken
  }
  io_sim::Choices choices(std::move(script));
  return play(choices, history.steps.size(), mix, telling);
}

/// Removes steps as long as the same rule fails. `history` must fail.
inline History cut_down(History history, const generated::Mix& mix) {
  const std::string invariant = play(history, mix).broken->invariant;
  history.steps = search::ddmin(history.steps, [&](const std::vector<Numbers>& kept) {
    const Played played = play({history.cluster, kept}, mix);
    return played.broken && played.broken->invariant == invariant;
  });
  return history;
}

}  // namespace simulator::quick
