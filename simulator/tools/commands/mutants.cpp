// nomad-sim mutants: the mutant bench. Known bugs are in the build of the preset `mutants` only.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "simulator/mutants/bench.hpp"
#include "simulator/mutants/known_bugs.hpp"
#include "simulator/options.hpp"
#include "simulator/tools/commands/commands.hpp"

namespace simulator::commands {
namespace {

namespace fs = std::filesystem;

// The hunting scenarios of a folder: mutants*.yaml, by name.
std::vector<std::string> hunting_scenarios(const std::string& folder) {
  std::vector<std::string> out;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error))
    if (entry.path().extension() == ".yaml" && entry.path().stem().string().starts_with("mutants"))
      out.push_back(entry.path().string());
  std::sort(out.begin(), out.end());
  return out;
}

// "K01,K05"; nothing named: all.
std::expected<std::vector<const mutants::KnownBug*>, std::string> chosen(std::string names) {
  std::vector<const mutants::KnownBug*> out;
  if (names.empty())
    for (const mutants::KnownBug& one : mutants::known_bugs()) out.push_back(&one);
  while (!names.empty()) {
    const std::string name = names.substr(0, names.find(','));
    names.erase(0, name.size() + 1);
    out.push_back(mutants::find_known_bug(name));
    if (out.back() == nullptr) return std::unexpected(fmt::format("unknown mutant \"{}\"", name));
  }
  return out;
}

struct BenchSettings {
  std::string only;
  core::Duration budget{60'000'000'000};
  core::Duration shrink_time{};
  std::uint64_t base_seeds = 5;
  std::uint64_t jobs = 1;
  std::uint64_t lost_allowed = 0;
  bool no_control = false;
  bool list = false;
};

void declare(Options& options, BenchSettings& settings) {
  options.text("--only", settings.only, "K01,K05", "test only these mutants");
  options.duration("--budget", settings.budget, "T", "processor time for each mutant and base seed (default: 60s)");
  options.number("--base-seeds", settings.base_seeds, "N", "search from N base seeds (default: 5)", 1, 1000);
  options.number("--jobs", settings.jobs, "N", "number of base seeds to search in parallel (default: 1)", 1, 64);
  options.duration("--shrink-time", settings.shrink_time, "T",
                   "time limit for minimising each mutant's first failure; 0 disables it");
  options.number("--lost-allowed", settings.lost_allowed, "N",
                 "allow N mutants that some base seed does not find (default: 0)");
  options.flag("--no-control", settings.no_control, "skip the control search, which runs without a mutant");
  options.flag("--list", settings.list, "list the mutants and exit");
}

int bench(const BenchSettings& settings, const std::vector<Scenario>& scenarios,
          const std::vector<const mutants::KnownBug*>& which) {
  const auto seconds = [](core::Duration time) { return static_cast<double>(time.count()) / 1e9; };
  const mutants::BenchOptions options{.budget_seconds = seconds(settings.budget),
                                      .base_seeds = settings.base_seeds,
                                      .jobs = static_cast<unsigned>(settings.jobs),
                                      .shrink_seconds = seconds(settings.shrink_time)};
  std::size_t found = 0;
  std::size_t lucky = 0;
  fmt::print("{}", mutants::table_head);
  const auto print = [](const mutants::Row& row) {
    fmt::print("{}", mutants::line_of(row));
    std::fflush(stdout);
  };
  for (const mutants::KnownBug* mutant : which) {
    const mutants::Row row = mutants::look_for(*mutant, scenarios, options);
    print(row);
    if (row.found() == row.searches.size())
      ++found;
    else if (row.found() > 0)
      ++lucky;
  }
  bool clean = true;
  if (!settings.no_control) {
    const mutants::Row row = mutants::control(scenarios, options);
    print(row);
    clean = row.found() == 0;
    for (const mutants::Search& one : row.searches)
      if (one.found)
        fmt::print("control: {} fell: {}\n  replay: {} --seed {}\n", one.invariant, one.what,
                   one.scenario.empty() ? "gossip --seeds 1" : "run " + one.scenario, one.seed);
  }
  const std::size_t missed = which.size() - found - lucky;
  fmt::print("{} of {} found from every base seed, {} from only some seeds, {} missed{}\n", found, which.size(), lucky,
             missed,
             settings.no_control ? ""
             : clean             ? "; the control is clean"
                                 : "; THE CONTROL FAILED: these results are not valid");
  return clean && which.size() - found <= settings.lost_allowed ? exit_held : exit_fell;
}

}  // namespace

int mutants(const Invocation& invocation) {
  BenchSettings settings;
  Options options("mutants [SCENARIO...] [options]",
                  "Inject known bugs one at a time, and report which are found, by which invariant and how "
                  "quickly.\nThe default scenarios are scenarios/mutants*.yaml. For gossip bugs, the search alternates "
                  "between\nthe scenarios and the histories of `nomad-sim gossip`.");
  declare(options, settings);
  auto files = options.parse(invocation.arguments);
  if (!files) return refuse("mutants", files.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (settings.list) {
    for (const mutants::KnownBug& one : mutants::known_bugs())
      fmt::print("{}  {} ({})\n", one.id, one.breaks, one.found_by);
    return exit_held;
  }
  if (!mutants::has_known_bugs)
    return refuse(
        "mutants",
        "this build has no mutants; build them with: cmake --preset mutants && ninja -C build/mutants nomad-sim");
  const auto which = chosen(settings.only);
  if (!which) return refuse("mutants", which.error());
  if (files->empty()) *files = hunting_scenarios("scenarios");
  if (files->empty()) return refuse("mutants", "no scenario given, and no files match scenarios/mutants*.yaml");
  std::vector<Scenario> scenarios;
  for (const std::string& file : *files) {
    auto scenario = load_scenario(file);
    if (!scenario) {
      fmt::print(stderr, "{}\n", scenario.error());
      return exit_scenario;
    }
    scenarios.push_back(std::move(*scenario));
  }
  return bench(settings, scenarios, *which);
}

}  // namespace simulator::commands
