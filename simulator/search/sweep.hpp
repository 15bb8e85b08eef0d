// Removes parts of a run in one pass from its beginning to its end. Shrinking and the proof of a cause both use it.
//
// Where the run reaches the first part of a chunk, the process forks. The child leaves the chunk out and plays to the
// end. If its result is accepted, the parent leaves the chunk out, too. So no trial plays the common beginning again.
// Where a fork is unsafe (the process has other threads) or costs more than it saves, each trial plays from the
// beginning, with the same outcome.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>

#include "simulator/search/subject.hpp"

namespace simulator::search {

/// Limits the trial runs of a search, and counts them.
struct TrialBudget {
  std::optional<std::chrono::steady_clock::time_point> deadline;
  const std::atomic<bool>* interrupted = nullptr;
  std::uint64_t max_runs = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t runs = 0;
  bool is_spent = false;  // a trial was refused or given up, so the search is incomplete

  /// Counts one more trial, or returns false if a limit has been reached.
  bool take_run();
  /// Call this after a trial that was not accepted. It may have been given up.
  void check_time();
  /// Returns `options`, changed to give up at the limits.
  RunOptions limited(RunOptions options) const;
};

struct Sweep {
  /// The last three need a script, and set its numbers to 0.
  enum class Part { operation, purpose, stream, number };
  Part part = Part::operation;
  std::size_t parts = 0;  // how many of them the run has, without the fixed ones
  std::size_t chunk = 1;  // how many consecutive parts a trial leaves out
  Operations fixed{};     // are never left out
  std::function<bool(const RunResult&)> accepts;
  bool may_fork = true;
};

/// Returns the run without all chunks that could be left out, or nothing if none could.
std::optional<RunResult> run_sweep(const Subject& subject, const RunOptions& options, const Sweep& sweep,
                                   TrialBudget& budget);

}  // namespace simulator::search
