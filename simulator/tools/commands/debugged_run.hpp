// The run that `debug` and `serve` look into: that of a replay file, or of a scenario and a seed.
#pragma once

#include <optional>
#include <string>

#include "simulator/options.hpp"
#include "simulator/run/seed.hpp"
#include "simulator/tools/commands/replay_input.hpp"
#include "simulator/tools/debug/session.hpp"

namespace simulator::commands {

class DebuggedRun {
 public:
  /// Declares the options that choose the run.
  void add_options(Options& options);
  /// After the options were parsed. Prints what is wrong and returns the exit code, if anything is.
  std::optional<int> load(std::string_view command, const Options& options, const std::vector<std::string>& files);

  /// Starts the run in a process of its own. A served run takes API requests, and does not end by itself.
  debug::Session start(bool is_served) const;
  const Scenario& scenario() const { return replayed_ ? replayed_->scenario : scenario_; }

 private:
  Seed seed_{{1}};
  std::string mutant_;
  std::optional<ReplayInput> replayed_;
  Scenario scenario_;
};

}  // namespace simulator::commands
