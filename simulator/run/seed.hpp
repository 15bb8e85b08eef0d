// The name of a run, as campaigns print it and as --seed reads it:
//
//   8                a seed
//   8+12             the run of seed 8, with some streams drawn from seed 12
//   8@5120.3         the third future of that run after its event 5120
//   8@5120.3-75s     the same, with faults and workload ending at 75s
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "simulator/run/run.hpp"

namespace simulator {

struct Seed {
  io_sim::Lineage lineage;  // not empty
  std::optional<Future> future{};

  static Seed of(const RunResult& result) { return {result.lineage, result.future}; }
  static std::optional<Seed> parse(std::string_view text);
  std::string text() const;
  /// Returns `options`, changed to make this run.
  RunOptions applied_to(RunOptions options) const;
};

}  // namespace simulator
