#include "simulator/tools/commands/histories.hpp"

#include <chrono>
#include <filesystem>
#include <map>

#include <fmt/format.h>

#include "simulator/search/keep.hpp"
#include "simulator/tools/commands/mutant_option.hpp"

namespace simulator::commands {
namespace {

class HistorySearch {
 public:
  HistorySearch(const worlds::SmallWorld& world, const HistoryExtras& extras)
      : world_(world), extras_(extras), seeds_(world.default_seeds), steps_(world.default_steps) {}

  void declare(Options& options) {
    options.number("--seed", first_, "N", "the first seed (default: 1)");
    options.number("--seeds", seeds_, "N", fmt::format("number of histories (default: {})", seeds_), 1);
    options.number("--" + extras_.steps, steps_, "N",
                   fmt::format("maximum {} per history (default: {})", extras_.steps, steps_), 1, worlds::step_limit);
    options.flag("--keep-going", keep_going_, "print a line for each failing history and continue");
    options.flag("--no-shrink", no_shrink_, "print a failing history without minimising it");
    options.duration("--shrink-time", keep_.time, "T",
                     "time limit for minimising a failure; 0 disables it (default: 20s)");
    options.text("--save", keep_.folder, "DIR", "save each failing history as a replay file in DIR");
    options.flag("--verbose", verbose_, "print histories in full detail; with --seeds 1, even if nothing fails");
    options.flag("--coverage", coverage_, "count the situations reached (api and raft only)");
    add_mutant_option(options, keep_.mutant);
  }

  int run() {
    if (no_shrink_) keep_.time = {};
    std::error_code error;
    if (!keep_.folder.empty()) std::filesystem::create_directories(keep_.folder, error);
    if (error) return refuse(world_.name, fmt::format("cannot create {}: {}", keep_.folder, error.message()));
    const auto began = std::chrono::steady_clock::now();
    for (std::uint64_t seed = first_; seed - first_ < seeds_; ++seed) {
      const worlds::Outcome outcome = play(io_sim::Choices(seed), worlds::Detail::nothing);
      add(outcome);
      if (outcome.violation && keep_going_) {
        fmt::print("seed {}: {}: {}\n", seed, outcome.violation->invariant, outcome.violation->what);
        if (!keep_.folder.empty()) minimise_and_save(seed);
      } else if (outcome.violation) {
        io_sim::Choices smallest = minimise_and_save(seed);
        if (extras_.print_failure)
          extras_.print_failure(io_sim::Choices(seed), std::move(smallest), steps_);
        else
          print_history(seed, std::move(smallest), outcome.steps);
        return exit_fell;
      } else if (verbose_ && seeds_ == 1) {
        print_history(seed, io_sim::Choices(seed), outcome.steps);
      }
    }
    print_summary(std::chrono::steady_clock::now() - began);
    return failures_ == 0 ? exit_held : exit_fell;
  }

 private:
  worlds::Outcome play(io_sim::Choices choices, worlds::Detail detail) const {
    return world_.play(choices, steps_, detail);
  }

  void add(const worlds::Outcome& outcome) {
    failures_ += outcome.violation ? 1 : 0;
    sum_.requests += outcome.requests;
    sum_.refused += outcome.refused;
    sum_.produced += outcome.produced;
    sum_.hash = sum_.hash * 31 + outcome.hash;
    for (const auto& [situation, count] : outcome.situations) {
      sum_.situations[situation] += count;
      histories_with_[situation] += count > 0 ? 1 : 0;
    }
  }

  // Returns the choices of the smallest failing history.
  io_sim::Choices minimise_and_save(std::uint64_t seed) const {
    const search::Subject subject(world_, steps_);
    const RunResult failed = subject.run({.seed = seed, .record = true});
    core::check(failed.verdict == Verdict::fell, "a history depends only on its choices");
    if (keep_.folder.empty()) {
      const auto small = search::minimise(subject, search::case_of(failed), failed.violations[0].invariant, keep_.time);
      return small ? io_sim::Choices(small->smallest.choices) : io_sim::Choices(seed);
    }
    const auto kept = search::keep(subject, failed, keep_);
    if (!kept) {
      fmt::print(stderr, "{}: the history was not saved: {}\n", world_.name, kept.error());
      return io_sim::Choices(seed);
    }
    fmt::print("{0}: {1}\n  replay: nomad-sim replay {0}\n", kept->path, kept->summary);
    return io_sim::Choices(kept->result.choices);
  }

  void print_history(std::uint64_t seed, io_sim::Choices choices, std::uint64_t all_steps) const {
    const worlds::Outcome shown =
        play(std::move(choices), verbose_ ? worlds::Detail::everything : worlds::Detail::steps);
    if (shown.violation)
      fmt::print("{}: {} failed with seed {}: {}\n\n", world_.name, shown.violation->invariant, seed,
                 shown.violation->what);
    fmt::print("showing {} of the history's {} steps:\n{}\n", shown.steps, all_steps, shown.story);
    if (shown.violation)
      fmt::print("To reproduce: nomad-sim {} --seed {} --seeds 1 --steps {} --verbose\n", world_.name, seed, steps_);
  }

  void print_summary(std::chrono::duration<double> took) const {
    if (coverage_)
      for (const auto& [situation, count] : sum_.situations)
        fmt::print("{:>10} times in {:>6} histories  {}\n", count, histories_with_.at(situation), situation);
    fmt::print("{}: {} {} histories", world_.name,
               failures_ == 0 ? "HELD in" : fmt::format("FAILED in {} of", failures_), seeds_);
    if (!world_.product.empty())
      fmt::print(" ({:.0f} a second): {} requests, {} refused; {} {}; trace {:016x}",
                 static_cast<double>(seeds_) / took.count(), sum_.requests, sum_.refused, sum_.produced, world_.product,
                 sum_.hash);
    fmt::print("\n");
  }

  const worlds::SmallWorld& world_;
  const HistoryExtras& extras_;
  std::uint64_t first_ = 1;
  std::uint64_t seeds_;
  std::uint64_t steps_;
  bool keep_going_ = false;
  bool no_shrink_ = false;
  bool verbose_ = false;
  bool coverage_ = false;
  search::KeepOptions keep_{.folder = ""};  // without a folder, nothing is saved

  worlds::Outcome sum_;
  std::uint64_t failures_ = 0;
  std::map<std::string, std::uint64_t> histories_with_;  // by situation
};

}  // namespace

int run_histories(const Invocation& invocation, std::string_view world, const HistoryExtras& extras) {
  const worlds::SmallWorld* const found = search::find_small_world(world);
  core::check(found != nullptr, "each command of a small world has a row in search/subject.cpp");
  HistorySearch histories(*found, extras);
  Options options(fmt::format("{} [options]", world), std::string(found->about));
  histories.declare(options);
  if (extras.declare) extras.declare(options);
  const auto others = options.parse(invocation.arguments);
  if (!others) return refuse(world, others.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (!others->empty()) return refuse(world, fmt::format("unexpected argument \"{}\"", others->front()));
  const std::optional<int> code = extras.instead ? extras.instead() : std::nullopt;
  return code ? *code : histories.run();
}

int jobs(const Invocation& invocation) { return run_histories(invocation, "jobs"); }

}  // namespace simulator::commands
