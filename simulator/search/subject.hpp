// What is run, minimised and saved: a scenario on a whole cluster, or a small world.
#pragma once

#include <string_view>
#include <utility>

#include "simulator/run/run.hpp"
#include "simulator/worlds/small_world.hpp"

namespace simulator::search {

/// Returns null if no small world has this name.
const worlds::SmallWorld* find_small_world(std::string_view name);

/// Campaigns take a small world as a scenario that has only a name. Returns null for any other scenario.
const worlds::SmallWorld* small_world_of(const Scenario& scenario);

struct Subject {
  Subject(Scenario whole) : scenario(std::move(whole)) {}
  Subject(const worlds::SmallWorld& small, std::size_t steps) : world(&small), max_steps(steps) {
    scenario.name = scenario.file = small.name;
  }

  /// A small world uses only the options `seed`, `script`, `keeps_choice`, `record` and `story`.
  RunResult run(const RunOptions& options) const;

  Scenario scenario;  // for a small world, only the name is set
  const worlds::SmallWorld* world = nullptr;
  std::size_t max_steps = 0;
};

}  // namespace simulator::search
