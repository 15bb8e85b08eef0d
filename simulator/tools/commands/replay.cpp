// nomad-sim replay: what was kept or recorded, once more. The first bytes of a file tell what it is.
#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <optional>

#include <fmt/format.h>

#include "simulator/options.hpp"
#include "simulator/rules/table.hpp"
#include "simulator/search/build_id.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/failure_cause.hpp"
#include "simulator/tools/commands/replay_input.hpp"
#include "simulator/tools/commands/reporting.hpp"
#include "simulator/tools/records/replay.hpp"

namespace simulator::commands {
namespace {

constexpr core::Duration replay_cause_time = std::chrono::seconds(10);

struct ReplaySettings {
  std::optional<core::Duration> until;  // none: to the end
  std::string trace_file;
  bool quiet = false;
  std::string page;
  std::string program;
  std::optional<std::uint64_t> cause_runs;
};

// By its beginning; what is called one and is none is told so.
bool is_replay_file(const std::string& path) {
  std::error_code ignored;
  if (path.ends_with(".replay")) return true;
  if (!std::filesystem::is_regular_file(path, ignored)) return false;
  std::array<char, 64> beginning{};
  std::ifstream in(path, std::ios::binary);
  in.read(beginning.data(), beginning.size());
  return search::is_replay_file({beginning.data(), static_cast<std::size_t>(in.gcount())});
}

// What it means that the run went as it did, against what the file says of it, if anything.
int judge(const std::string& path, const search::ReplayFile& file, const RunResult& result, std::FILE* told) {
  const int not_failed = result.unproven() ? exit_uncovered : exit_held;
  const int verdict = result.verdict == Verdict::fell ? exit_fell : not_failed;
  if (!file.tells_its_end()) return verdict;
  const bool same_build = file.build == search::build_id();
  const bool same_fall =
      result.verdict == Verdict::fell && checkers::names_rule(file.violation.invariant, result.violations[0].invariant);
  const bool same_end = file.held ? result.verdict != Verdict::fell : same_fall;
  if (same_end && result.trace_hash == file.trace_hash) return verdict;
  if (same_build) {
    fmt::print(told, "{}: NOT DETERMINISTIC: saved as {} with trace {:016x} by the same build\n", path,
               file.held ? "held" : file.violation.invariant, *file.trace_hash);
    return exit_not_deterministic;
  }
  if (same_end || file.held) {
    fmt::print(
        told,
        "  the file was saved by build {} and replayed by build {}; the replay gave a different trace and {} result\n",
        file.build, search::build_id(), same_end ? "the same" : "a different");
    return verdict;
  }
  return refuse_file(
      fmt::format("{}: {} failed in build {}, but the failure does not reproduce in this build ({}); either the bug is "
                  "fixed, or the random choices have changed and you need to search the seeds again",
                  path, file.violation.invariant, file.build, search::build_id()));
}

int replay_kept_run(const std::string& path, const ReplaySettings& settings) {
  const auto input = read_replay_input(path);
  if (!input) return refuse_file(input.error());
  const search::Subject subject = input->subject();
  if (subject.world != nullptr && (settings.until || !settings.trace_file.empty() || !settings.page.empty()))
    return refuse(
        "replay",
        fmt::format("--until, --trace and --html need a run of a scenario, and {} is a history of `nomad-sim {}`", path,
                    subject.world->name));
  RunOptions options = search::options_for(input->file.played);
  std::FILE* const told = told_beside(settings.trace_file);
  options.story = settings.quiet ? nullptr : told;
  options.trace_file = settings.trace_file;
  report::Timeline timeline;
  if (!settings.page.empty()) options.timeline = &timeline;
  options.stop_at = settings.until;
  if (!settings.quiet && !input->file.violation.invariant.empty())
    fmt::print(told, "{}: {} fell at {}: {}\n", subject.scenario.name, input->file.violation.invariant,
               time_text(input->file.violation.at), input->file.violation.what);
  const RunResult result = subject.run(options);
  if (result.verdict == Verdict::scenario_wrong) return refuse_file(result.error);
  for (const checkers::Violation& violation : result.violations)
    fmt::print(told, "{:>12}  {} fell: {}\n", time_text(violation.at), violation.invariant, violation.what);
  fmt::print(told, "{}: {}  trace {:016x}\n", subject.scenario.name, verdict_word(result), result.trace_hash);
  print_unplaced(result, settings.quiet, told);
  const bool has_cause = result.verdict == Verdict::fell && subject.world == nullptr &&
                         (!settings.quiet || !settings.page.empty() || settings.cause_runs);
  report::Proof proof;
  if (has_cause) {
    std::fflush(told);
    proof =
        prove_run(subject.scenario, search::options_for(input->file.played), {settings.cause_runs, replay_cause_time});
    fmt::print(told, "{}  before: {}\n", cause_lines(proof), serve_command(settings.program, path, result));
  }
  if (!settings.page.empty()) {
    report::ScenarioOutcome scenario = outcome_of(subject.scenario);
    report::SeedOutcome seed = outcome_of(result, timeline, fmt::format("nomad-sim replay {}", path));
    seed.seed.clear();
    if (has_cause) add_cause(seed, std::move(proof), serve_command("nomad-sim", path, result));
    add_only_run(scenario, seed, result);
    if (!write_page({.html = settings.page}, timeline, scenario, seed)) return exit_scenario;
  }
  if (result.verdict == Verdict::stopped) return exit_held;
  warn_of_unasked(path, input->file, result);
  return judge(path, input->file, result, told);
}

// The higher code, but an unproven run hides no failure.
int worse_exit(int one, int other) {
  const auto [low, high] = std::minmax(one, other);
  return high == exit_uncovered && low != exit_held ? low : high;
}

}  // namespace

int replay(const Invocation& invocation) {
  ReplaySettings settings{.program = invocation.program};
  Options options("replay FILE... [options]",
                  "Reproduce a failed run from its replay file, or replay recordings from `nomad agent -record "
                  "FILE`.\nFor recordings, check that each agent behaves as recorded and that Raft's invariants "
                  "hold\nacross all recorded servers.");
  core::Duration until{};
  options.duration("--until", until, "T", "stop at this virtual time (scenarios only)");
  options.optional_text("--trace", settings.trace_file, "FILE", screen,
                        "write every event and effect as JSON lines to FILE or standard output (scenarios only)");
  options.text("--html", settings.page, "FILE", "write an HTML report of the run (scenarios only)");
  options.flag("--quiet", settings.quiet, "omit the story of the run, and the cause of its failure");
  add_cause_option(options, settings.cause_runs);
  const auto files = options.parse(invocation.arguments);
  if (!files) return refuse("replay", files.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (files->empty()) return refuse("replay", "no file given");
  if (options.given("--until")) settings.until = until;
  std::vector<std::string> kept;
  std::vector<std::string> recordings;  // are compared with each other
  for (const std::string& file : *files) (is_replay_file(file) ? kept : recordings).push_back(file);
  for (const char* option : {"--until", "--trace", "--html", "--cause-runs"})
    if (options.given(option) && !recordings.empty())
      return refuse("replay",
                    fmt::format("{} applies only to replay files, and {} is not a replay file", option, recordings[0]));
  if (const std::string wrong = cannot_be_written({.html = settings.page}, ""); !wrong.empty())
    return refuse("replay", wrong);
  int worst = exit_held;
  for (const std::string& file : kept) worst = worse_exit(worst, replay_kept_run(file, settings));
  return recordings.empty() ? worst : worse_exit(worst, records::replay(recordings));
}

}  // namespace simulator::commands
