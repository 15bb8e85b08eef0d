// nomad-sim jobs: runs generated workloads against the server logic only, without network or disk.
#include <algorithm>
#include <chrono>
#include <map>

#include <fmt/format.h>

#include "simulator/options.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/mutant_option.hpp"
#include "simulator/worlds/leader/history.hpp"

namespace simulator::commands {
namespace {

struct JobHunt {
  std::uint64_t first = 1;
  std::uint64_t seeds = 1000;
  std::uint64_t steps = 16;
  bool keep_going = false;
  bool whole = false;
  bool verbose = false;
  std::string mutant;
};

void declare(Options& options, JobHunt& hunt) {
  options.number("--seed", hunt.first, "N", "the first seed (default: 1)");
  options.number("--seeds", hunt.seeds, "N", "number of histories (default: 1000)", 1);
  options.number("--steps", hunt.steps, "N", "maximum steps per history (default: 16)", 1, 1000);
  options.flag("--keep-going", hunt.keep_going, "print a line for each failing history and continue");
  options.flag("--no-shrink", hunt.whole, "print a failing history without minimising it");
  options.flag("--verbose", hunt.verbose, "also print the servers' actions; with --seeds 1, even if nothing fails");
  add_mutant_option(options, hunt.mutant);
}

void tell_history(const JobHunt& hunt, std::uint64_t seed, const quick::History& history, bool fails) {
  const quick::History small = fails && !hunt.whole ? quick::cut_down(history, {}) : history;
  const quick::Played played =
      quick::play(small, {}, hunt.verbose ? quick::Telling::everything : quick::Telling::steps);
  if (fails) fmt::print("jobs: {} failed with seed {}: {}\n\n", played.broken->invariant, seed, played.broken->what);
  fmt::print("showing {} of the history's {} steps:\n{}\n", small.steps.size(), history.steps.size(), played.story);
  if (fails) fmt::print("To reproduce: nomad-sim jobs --seed {} --seeds 1 --steps {} --verbose\n", seed, hunt.steps);
}

int hunt_in_jobs(const JobHunt& hunt) {
  const auto began = std::chrono::steady_clock::now();
  quick::Played sum;
  std::uint64_t failures = 0;
  for (std::uint64_t seed = hunt.first; seed - hunt.first < hunt.seeds; ++seed) {
    const quick::History history = quick::draw_history(seed, hunt.steps);
    const quick::Played played = quick::play(history, {});
    sum.requests += played.requests;
    sum.refused += played.refused;
    sum.placed += played.placed;
    sum.hash = sum.hash * 31 + played.hash;
    if (played.broken && hunt.keep_going) {
      ++failures;
      fmt::print("seed {}: {}: {}\n", seed, played.broken->invariant, played.broken->what);
    } else if (played.broken || (hunt.verbose && hunt.seeds == 1)) {
      tell_history(hunt, seed, history, played.broken.has_value());
      if (played.broken) return exit_fell;
    }
  }
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  fmt::print("jobs: {} {} histories ({:.0f} a second): {} requests, {} refused; {} allocations; trace {:016x}\n",
             failures == 0 ? "HELD in" : fmt::format("FAILED in {} of", failures), hunt.seeds,
             static_cast<double>(hunt.seeds) / took.count(), sum.requests, sum.refused, sum.placed, sum.hash);
  return failures == 0 ? exit_held : exit_fell;
}

}  // namespace

int jobs(const Invocation& invocation) {
  JobHunt hunt;
  Options options("jobs [options]",
                  "Generate random jobs, operator commands and node events, run them against the server logic "
                  "with\nmodel clients, and check the rules of the manual. A failing history is minimised to a "
                  "few\nsteps. The scenario key `workload` runs the same workloads on full agents, with faults.");
  declare(options, hunt);
  const auto others = options.parse(invocation.arguments);
  if (!others) return refuse("jobs", others.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (!others->empty()) return refuse("jobs", fmt::format("unexpected argument \"{}\"", others->front()));
  return hunt_in_jobs(hunt);
}

}  // namespace simulator::commands
