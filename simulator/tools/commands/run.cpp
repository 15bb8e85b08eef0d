// nomad-sim run: scenarios from seeds. One run tells its story; many are a campaign (campaign.cpp).
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/base/release.hpp"
#include "simulator/options.hpp"
#include "simulator/report/print.hpp"
#include "simulator/report/story.hpp"
#include "simulator/run/difference.hpp"
#include "simulator/run/seed.hpp"
#include "simulator/tools/commands/cluster_options.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/failure_cause.hpp"
#include "simulator/tools/commands/mutant_option.hpp"
#include "simulator/tools/commands/run_settings.hpp"

namespace simulator::commands {
namespace {

namespace fs = std::filesystem;

std::string parse_seed(const std::string& text, RunSettings& into) {
  const auto seed = Seed::parse(text);
  if (!seed) return fmt::format("expects a number, found \"{}\"", text);
  into.seed = seed->lineage;
  into.future = seed->future;
  return "";
}

void print_numbers(const RunResult& result, std::FILE* told) {
  const double seconds = static_cast<double>(result.virtual_time.count()) / 1e9;
  print_safely(told, "  {} servers, {} clients; {} events; {} committed, {} placed, {}, {} down\n", result.servers,
               result.clients, result.events, result.coverage.count("an entry was committed"),
               result.coverage.count("an allocation was placed"),
               counted(result.coverage.count("a leader was elected"), "election"),
               counted(result.coverage.count("a node was marked down"), "node"));
  print_safely(told, "  {:.0f} virtual seconds in {:.2f} s: {:.0f} times real time, {:.0f} node-seconds a second\n",
               seconds, result.wall_seconds, seconds / result.wall_seconds,
               seconds * static_cast<double>(result.servers + result.clients) / result.wall_seconds);
}

void print_visits(const RunResult& result, bool quiet, std::FILE* told) {
  for (const auto& [name, visits] : result.visits) {
    print_safely(told, "  visitor {}: {}\n", name, visits.text());
    if (quiet) continue;
    for (const auto& [excuse, span] : visits.excuses)
      print_safely(told, "    {:.1f} s: {}\n", std::chrono::duration<double>(span).count(), excuse);
  }
}

void print_not_reached(const Scenario& scenario, const RunResult& result, std::FILE* told) {
  for (const Requirement& requirement : scenario.require) {
    const std::size_t place = coverage::find_point(requirement.point).value();
    if (result.coverage_until.count_at(place) > 0) continue;
    const report::NeverReached missing{.point = requirement.point, .only_late = result.coverage.count_at(place) > 0};
    print_safely(told, "  required in a campaign, but not reached in this run: {}\n", missing.text());
  }
}

// False when a report cannot be written.
bool report_run(const RunSettings& settings, const Scenario& scenario, const RunResult& result,
                const report::Timeline& timeline, const std::string& difference, const ExaminedFailure& failure) {
  if (!any_report(settings.reports)) return true;
  report::SeedOutcome seed = outcome_of(result, timeline, failure.replay);
  if (result.verdict == Verdict::fell && difference.empty())
    add_cause(seed, failure.proof,
              serve_command(settings.program, run_arguments(scenario, seed.seed, settings.mutant), result));
  if (!difference.empty()) seed.how = report::SeedOutcome::How::not_deterministic;
  seed.difference = difference;
  report::Report report{NOMAD_VERSION, {outcome_of(scenario)}};
  add_only_run(report.scenarios[0], seed, result);
  const bool written = write_page(settings.reports, timeline, report.scenarios[0], seed);
  return write_reports(settings.reports, report) && written;
}

int run_one(const RunSettings& settings, const Scenario& scenario) {
  const Seed named{settings.seed, settings.future};
  const std::string seed = named.text();
  std::FILE* const told = told_beside(settings.trace_file);
  if (!settings.quiet) print_safely(told, "{}: seed {}\n", scenario.name, seed);
  report::Timeline timeline;
  const RunResult result =
      run_once(scenario, named.applied_to({.story = settings.quiet ? nullptr : told,
                                           .trace_file = settings.trace_file,
                                           .timeline = any_report(settings.reports) ? &timeline : nullptr}));
  if (result.verdict == Verdict::scenario_wrong)
    return refuse_scenarios(settings.reports, {outcome_of_wrong(scenario.file, result.error)});
  if (named.future && !result.future && result.verdict == Verdict::held)
    return refuse("run",
                  fmt::format("seed {} does not fit this scenario and build: there is no event {} before `until`", seed,
                              named.future->event));
  for (const checkers::Violation& violation : result.violations)
    print_safely(told, "{:>12}  {} fell: {}\n", time_text(violation.at), violation.invariant, violation.what);
  print_safely(told, "{}: {}  seed {}  trace {:016x}\n", scenario.name, verdict_word(result), seed, result.trace_hash);
  print_unplaced(result, settings.quiet, told);
  print_visits(result, settings.quiet, told);
  if (!settings.quiet) print_numbers(result, told);
  if (!settings.quiet) print_not_reached(scenario, result, told);
  std::string difference;
  if (settings.check_determinism) {
    difference = find_difference(scenario, result);
    if (!difference.empty())
      print_safely(told, "{}: NOT DETERMINISTIC  seed {}: {}\n", scenario.name, seed, difference);
    else if (!settings.quiet)
      print_safely(told, "  a second run gave the same trace\n");
  }
  ExaminedFailure failure{fmt::format("{} run {}", settings.program, run_arguments(scenario, seed, settings.mutant))};
  if (result.verdict == Verdict::fell && difference.empty()) failure = examine_failure(settings, scenario, result);
  if (!report_run(settings, scenario, result, timeline, difference, failure)) return exit_scenario;
  if (!difference.empty()) return exit_not_deterministic;
  if (result.unproven()) return exit_uncovered;
  return result.verdict == Verdict::held ? exit_held : exit_fell;
}

void declare(Options& options, RunSettings& settings, core::Duration& branch_at) {
  constexpr std::uint64_t max_futures = 10'000;
  constexpr std::uint64_t max_seeds = 100'000'000;
  constexpr std::uint64_t max_jobs = 1024;
  options.custom("--seed", "N", "the first seed (default: 1)",
                 [&](const std::string& text) { return parse_seed(text, settings); });
  options.number("--seeds", settings.seeds, "N", "run a campaign of N seeds per scenario", 1, max_seeds);
  options.number("--jobs", settings.jobs, "N", "number of threads (default: 1)", 1, max_jobs);
  options.duration("--time", settings.time, "T", "real-time limit for a campaign; without --seeds, seeds are unlimited",
                   core::Duration{1});
  options.flag("--keep-going", settings.keep_going,
               "continue after a failure; failures with the same cause are reported once");
  options.flag("--stop-at-first", settings.stop_at_first, "end a campaign at the first failure (the default)");
  options.flag("--unguided", settings.unguided, "run only seeds N, N+1, ..., without coverage-guided runs");
  options.number("--futures", settings.branching.futures, "N",
                 "save each run of a campaign at a rare state, and try N futures from there", 0, max_futures);
  options.duration("--branch-at", branch_at, "T", "with --futures: save each run at this virtual time instead");
  options.flag("--points", settings.points, "list every coverage point of a campaign, and how often it was reached");
  options.flag("--check-determinism", settings.check_determinism, "run each seed twice and compare the traces");
  options.duration("--shrink-time", settings.shrink_time, "T",
                   "time limit for proving a failure's cause and minimising it; 0 disables both (default: 20s)");
  add_cause_option(options, settings.cause_runs);
  options.text("--save", settings.folder, "DIR", "directory for replay files (default: the current directory)");
  options.optional_text("--trace", settings.trace_file, "FILE", screen,
                        "write every event and effect as JSON lines to FILE or standard output (single runs only)");
  options.flag("--quiet", settings.quiet, "omit the story of a single run");
  options.number("--shard-seeds", settings.shard_seeds, "N",
                 "seeds per shard; each shard tracks its own coverage (default: 250 with --on, otherwise all)", 1,
                 max_seeds);
  add_report_options(options, settings.reports);
  add_mutant_option(options, settings.mutant);
}

std::string check_branching(const RunSettings& settings, const std::vector<Scenario>& scenarios) {
  const search::Branching& branching = settings.branching;
  if (branching.futures > 0 && settings.cluster) return "--futures cannot be combined with --on";
  if (branching.at && branching.futures == 0) return "--branch-at requires --futures";
  for (const Scenario& scenario : scenarios)
    if (branching.at >= scenario.until)
      return fmt::format("--branch-at must be before `until` of {}, which is {}", scenario.file,
                         time_text(TrueTime{} + scenario.until));
  return "";
}

}  // namespace

// A folder stands for the scenarios in it, by name.
std::expected<std::vector<std::string>, std::string> scenario_files(const std::vector<std::string>& named) {
  std::vector<std::string> out;
  for (const std::string& name : named) {
    std::error_code error;
    if (!fs::is_directory(name, error)) {
      out.push_back(name);
      continue;
    }
    std::vector<std::string> found;
    for (const fs::directory_entry& entry : fs::directory_iterator(name, error))
      if (entry.path().extension() == ".yaml") found.push_back(entry.path().string());
    if (found.empty()) return std::unexpected(fmt::format("{}: this folder contains no scenario files (*.yaml)", name));
    std::sort(found.begin(), found.end());
    out.insert(out.end(), found.begin(), found.end());
  }
  return out;
}

int run(const Invocation& invocation) {
  RunSettings settings{.program = invocation.program};
  Options options("[run] SCENARIO|FOLDER... [options]",
                  "Run a scenario from a seed and print what happened, or run a campaign of many seeds and "
                  "scenarios\nand report the failures. Up to five are minimised and saved as replay files.\nWith "
                  "--on, the campaign runs as batch jobs on a Nomad cluster. NOMAD_TOKEN, NOMAD_REGION, "
                  "NOMAD_NAMESPACE and\nthe TLS variables apply as they do to `nomad`.");
  core::Duration branch_at{};
  declare(options, settings, branch_at);
  shards::ClusterSettings cluster;
  add_cluster_options(options, cluster);
  const auto named = options.parse(invocation.arguments);
  if (!named) return refuse("run", named.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (settings.trace_file.ends_with(".yaml") || settings.trace_file.ends_with(".yml"))
    return refuse("run", "--trace would overwrite " + settings.trace_file + "; put the scenario before --trace");
  if (named->empty()) return refuse("run", "no scenario given");
  const auto files = scenario_files(*named);
  if (!files) return refuse("run", files.error());
  if (const std::string wrong = check_cluster_options(options); !wrong.empty()) return refuse("run", wrong);
  if (options.given("--on")) settings.cluster = cluster;
  if (settings.cluster && settings.shard_seeds == 0) settings.shard_seeds = shards::default_shard_seeds;
  if (options.given("--branch-at")) settings.branching.at = branch_at;
  const bool campaign =
      settings.branching.futures > 0 || settings.seeds > 0 || settings.time > core::Duration{} || files->size() > 1;
  if (!settings.trace_file.empty() && campaign)
    return refuse("run", "--trace requires a single seed and a single scenario");
  if (const std::string wrong = cannot_be_written(settings.reports, options.given("--save") ? settings.folder : "");
      !wrong.empty())
    return refuse("run", wrong);
  if ((settings.seed.size() > 1 || settings.future) && campaign)
    return refuse("run", "--seed must be a single number in a campaign");
  std::vector<Scenario> scenarios;
  std::vector<report::ScenarioOutcome> wrong;
  for (const std::string& file : *files) {
    auto scenario = load_scenario(file);
    if (scenario)
      scenarios.push_back(std::move(*scenario));
    else
      wrong.push_back(outcome_of_wrong(file, scenario.error()));
  }
  if (!wrong.empty()) return refuse_scenarios(settings.reports, std::move(wrong));
  if (const std::string why = check_branching(settings, scenarios); !why.empty()) return refuse("run", why);
  return campaign ? run_campaign(settings, scenarios) : run_one(settings, scenarios[0]);
}

}  // namespace simulator::commands
