// The command of every small world: runs seeds, then minimises, prints and saves a failure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "io-sim/choices.hpp"
#include "simulator/options.hpp"
#include "simulator/tools/commands/commands.hpp"

namespace simulator::commands {

/// Where a world's command differs from the others. Each function may be empty.
struct HistoryExtras {
  std::string steps = "steps";  // the name of the option that limits a history's length
  std::function<void(Options&)> declare;
  /// Called after the options are parsed. If it returns an exit code, no seeds are run.
  std::function<std::optional<int>()> instead;
  std::function<void(io_sim::Choices whole, io_sim::Choices smallest, std::size_t max_steps)> print_failure;
};

/// `world` must be the name of a small world. Returns the exit code.
int run_histories(const Invocation& invocation, std::string_view world, const HistoryExtras& extras = {});

}  // namespace simulator::commands
