// nomad-sim hunt: one search over the small worlds and all scenarios.
#include <sched.h>

#include <filesystem>
#include <mutex>
#include <random>
#include <thread>

#include <fmt/format.h>

#include "simulator/report/story.hpp"
#include "simulator/rules/table.hpp"
#include "simulator/search/keep.hpp"
#include "simulator/search/shards/shards.hpp"
#include "simulator/search/time_shares.hpp"
#include "simulator/tools/commands/cluster_options.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/failure_cause.hpp"
#include "simulator/tools/commands/interrupt.hpp"
#include "simulator/tools/commands/mutant_option.hpp"
#include "simulator/tools/commands/progress.hpp"
#include "simulator/tools/commands/run_settings.hpp"

namespace simulator::commands {
namespace {

// Beside an installed program, in the checkout of a built one, or in the current folder.
std::string shipped_scenarios() {
  std::error_code ignored;
  const auto folder = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  for (const char* const path : {"../share/nomad/scenarios", "../../../scenarios"}) {
    const auto found = (folder / path).lexically_normal();
    // Replay files contain this path, and those of a checkout get committed.
    if (std::filesystem::exists(found / "generated.yaml", ignored))
      return std::filesystem::equivalent(found, "scenarios", ignored) ? "scenarios" : found;
  }
  return std::filesystem::exists("scenarios/generated.yaml", ignored) ? "scenarios" : "";
}

std::expected<std::vector<search::Subject>, std::string> subjects_named(const std::vector<std::string>& names) {
  const auto files = scenario_files(names);
  if (!files) return std::unexpected(files.error());
  std::vector<search::Subject> out;
  for (const std::string& name : *files) {
    auto scenario = load_scenario(name);
    if (!scenario)
      return std::unexpected(scenario.error() +
                             (name.contains('.') ? "" : "; the worlds are api, gossip, jobs and raft"));
    out.emplace_back(std::move(*scenario));
  }
  return out;
}

// The more a subject draws, the more each further seed is worth.
double weight_of(const search::Subject& subject) {
  const Scenario& scenario = subject.scenario;
  const bool is_generated =
      (scenario.workload && scenario.workload->steps.high > 0) || scenario.api || scenario.nemeses.size() > 3;
  return subject.world != nullptr ? 5 : is_generated ? 1 : 0.15;
}

// Only roughly right, but it keeps the first runs of large scenarios from using up a short hunt.
double seconds_of_a_run(const search::Subject& subject) {
  if (subject.world != nullptr) return 0.01;
  const ClusterPlan& cluster = subject.scenario.cluster;
  const auto size = static_cast<double>(10 * cluster.most_servers() + cluster.most_clients());
  return 0.02 + 1e-5 * size * std::chrono::duration<double>(subject.scenario.until).count();
}

// Scenarios that include the same parts would draw the same jobs and steps from one seed.
constexpr std::uint64_t seeds_between_subjects = 10'000'000;

class Hunter {
 public:
  Hunter(const RunSettings& settings, const std::vector<search::Subject>& subjects, std::size_t per_cause)
      : settings_(settings),
        subjects_(subjects),
        per_cause_(per_cause),
        progress_(stderr, std::nullopt, settings.time) {
    for (const search::Subject& subject : subjects) {
      shares_.add(weight_of(subject), seconds_of_a_run(subject));
      total_.tallies.push_back({.scenario = subject.scenario.name});
    }
  }

  int run(bool needs_all_rules) {
    // This thread works too, because the minimiser can fork only in a process without others.
    std::vector<std::jthread> threads((settings_.cluster ? settings_.cluster->parallel : settings_.jobs) - 1);
    for (std::jthread& thread : threads) thread = std::jthread([this] { work(); });
    work();
    threads.clear();
    progress_.clear();
    if (!total_.error.empty()) return refuse("hunt", total_.error);
    search::Tally sum;
    for (const search::Tally& tally : total_.tallies) sum.add(tally, 0);
    if (!settings_.quiet) print_counts(sum.judgements);
    auto idle = checkers::rule_names();
    std::erase_if(
        idle, [&](std::string_view name) { return !needs_all_rules || sum.judgements.contains(std::string(name)); });
    const auto [verdict, code] = !failures_.empty()               ? std::pair("FAILED", exit_fell)
                                 : interrupt_.flag()              ? std::pair("INTERRUPTED", exit_time_over)
                                 : !idle.empty() || sum.held == 0 ? std::pair("UNPROVEN", exit_uncovered)
                                                                  : std::pair("HELD", exit_held);
    if (!idle.empty()) fmt::print("judged nothing: {}\n", fmt::join(idle, ", "));
    for (const auto& [cause, saved] : failures_) fmt::print("{}", settings_.quiet ? "" : saved.reports);
    fmt::print("hunt: {}; {} of {} failed, with {}; first seed {}\n", verdict, sum.fell, counted(sum.runs(), "run"),
               counted(failures_.size(), "cause"), settings_.seed[0]);
    return code;
  }

 private:
  struct Saved {
    std::size_t count = 0;
    std::string reports;
  };

  core::Duration elapsed() const { return std::chrono::steady_clock::now() - began_; }

  void work() {
    std::unique_lock guard(lock_);
    while (elapsed() < settings_.time && !interrupt_.flag() && total_.error.empty() &&
           (failures_.empty() || !settings_.stop_at_first)) {
      const search::TimeShares::Batch batch = shares_.next(settings_.cluster ? 10 : 0.5);
      guard.unlock();
      const search::Hunted hunted = play(batch, settings_.time - elapsed());
      guard.lock();
      if (total_.error.empty()) total_.error = hunted.error;
      search::Tally& tally = total_.tallies[batch.subject];
      const std::size_t known = tally.features.size();
      tally.add(hunted.tallies[0], batch.first_round);
      shares_.finish(batch, hunted.tallies[0].run_seconds, tally.features.size() > known);
      total_.wall_seconds = std::chrono::duration<double>(elapsed()).count();
      if (!settings_.quiet) progress_.show(total_, tally.scenario);
      for (const search::Group& group : hunted.groups) save(guard, batch, group);
    }
  }

  // A group has only its first failure, so the rest of the batch is played again to find the next one.
  void save(std::unique_lock<std::mutex>& guard, search::TimeShares::Batch batch, const search::Group& group) {
    const std::string cause = search::cause_of(group.first);
    Saved& saved = failures_[cause];
    if (saved.count == per_cause_) return;
    const bool wants_more = ++saved.count < per_cause_ && group.count > 1;
    guard.unlock();
    const std::string text = keep(subjects_[batch.subject], group.first.result);
    batch.first_round += group.first.round + 1;
    batch.rounds -= group.first.round + 1;
    const search::Hunted rest = wants_more ? play(batch, std::chrono::minutes(1)) : search::Hunted{};
    guard.lock();
    progress_.clear();
    fmt::print("{}", text);
    std::fflush(stdout);
    saved.reports += text;
    for (const search::Group& next : rest.groups)
      if (search::cause_of(next.first) == cause) save(guard, batch, next);
  }

  search::Hunted play(const search::TimeShares::Batch& batch, core::Duration time) const {
    const std::uint64_t first_seed = settings_.seed[0] + batch.subject * seeds_between_subjects + batch.first_round;
    const search::HuntOptions options{.first_seed = first_seed,
                                      .seeds = batch.rounds,
                                      .time = time,
                                      .guided = false,
                                      .block = batch.rounds,
                                      .keep_going = true,
                                      .interrupted = &interrupt_.flag()};
    const std::vector<Scenario> one{subjects_[batch.subject].scenario};
    const auto ignore = [](const auto&...) {};
    const auto note = [is_first = true](const std::string& text) mutable {
      if (!std::exchange(is_first, false)) fmt::print(stderr, "{}\n", text);  // the first only names the jobs
    };
    return settings_.cluster ? shards::hunt(one, options, settings_.mutant, *settings_.cluster, {ignore, ignore, note})
                             : search::hunt(one, options, ignore);
  }

  std::string keep(const search::Subject& subject, const RunResult& failed) const {
    core::Duration time = settings_.shrink_time;
    std::string cause;
    std::string serve;
    if (subject.world == nullptr) {  // a small world's shrunk history is its cause
      cause = cause_lines(prove_seed(subject.scenario, failed, settings_.cause_runs, time, &interrupt_.flag()));
      const std::string run = run_arguments(subject.scenario, std::to_string(failed.seed), settings_.mutant);
      serve = fmt::format("  before: {}\n", serve_command(settings_.program, run, failed));
    }
    const auto kept = search::keep(subject, failed, {settings_.folder, time, settings_.mutant, &interrupt_.flag()});
    return fmt::format(
        "{}: seed {}: {}: {}\n{}  {}\n{}", subject.scenario.name, failed.seed, failed.violations[0].invariant,
        failed.violations[0].what, cause,
        kept ? fmt::format("replay: {} replay {}", settings_.program, kept->path) : "not saved: " + kept.error(),
        serve);
  }

  void print_counts(const Judgements& counts) const {
    fmt::print("{:<32}{:>10}{:>10}{:>8}\n", "world or scenario", "runs", "seconds", "failed");
    for (const search::Tally& tally : total_.tallies)
      if (tally.runs() > 0)
        fmt::print("{:<32}{:>10}{:>10.1f}{:>8}\n", tally.scenario, tally.runs(), tally.run_seconds, tally.fell);
    if (const auto left = std::ranges::count(total_.tallies, 0, &search::Tally::runs); left > 0)
      fmt::print("{} more did not get a turn\n", left);
    fmt::print("\n{:<12}{:>12}  excused\n", "rule", "judged");
    for (const std::string_view name : checkers::rule_names()) {
      const std::string start = fmt::format("{}: ", name);
      std::vector<std::string> excuses;
      for (auto one = counts.lower_bound(start); one != counts.end() && one->first.starts_with(start); ++one)
        excuses.push_back(fmt::format("  {} ({})", one->second, one->first.substr(start.size())));
      const auto own = counts.find(std::string(name));
      if (own == counts.end() && excuses.empty()) continue;
      fmt::print("{:<12}{:>12}{}\n", name, own == counts.end() ? 0 : own->second, fmt::join(excuses, ""));
    }
    fmt::print("\n");
  }

  const RunSettings& settings_;
  const std::vector<search::Subject>& subjects_;
  const std::size_t per_cause_;
  const Interrupt interrupt_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::mutex lock_;  // guards what follows, and the screen
  Progress progress_;
  search::TimeShares shares_;
  search::Hunted total_;
  std::map<std::string, Saved> failures_;  // by cause
};

}  // namespace

int hunt(const Invocation& invocation) {
  RunSettings settings{
      .program = invocation.program, .seed = {std::random_device()()}, .time = std::chrono::minutes(10)};
  if (cpu_set_t cores; sched_getaffinity(0, sizeof cores, &cores) == 0) settings.jobs = CPU_COUNT(&cores);
  Options options(
      "hunt [WORLD|SCENARIO|FOLDER...] [options]",
      "Search for failures with fresh seeds. Time goes to where runs still reach something new. Each distinct\n"
      "failure is minimised and saved. The worlds are api, gossip, jobs and raft. Without arguments, all\n"
      "worlds and shipped scenarios run, and the hunt is unproven unless every rule has judged something.");
  options.duration("--time", settings.time, "T", "how long to search (default: 10m)", std::chrono::seconds(1));
  options.number("--seed", settings.seed[0], "N", "the first seed (default: random)");
  options.number("--jobs", settings.jobs, "N", "number of threads on this machine (default: all cores)", 1, 1024);
  options.flag("--stop-at-first", settings.stop_at_first, "stop after the first failure");
  options.duration("--shrink-time", settings.shrink_time, "T",
                   "time limit for proving a failure's cause and minimising it (default: 20s)");
  add_cause_option(options, settings.cause_runs);
  std::size_t per_cause = 1;
  options.number("--per-cause", per_cause, "N", "how many failures with the same message to save (default: 1)", 1,
                 1000);
  options.text("--save", settings.folder, "DIR", "folder for replay files (default: the current one)");
  options.flag("--quiet", settings.quiet, "print only failures and the verdict");
  add_mutant_option(options, settings.mutant);
  shards::ClusterSettings cluster;
  add_cluster_options(options, cluster);
  auto names = options.parse(invocation.arguments);
  if (!names) return refuse("hunt", names.error());
  if (options.help_asked()) return fmt::print("{}", options.help()), exit_held;
  if (options.given("--on")) settings.cluster = cluster;
  if (std::error_code error; !settings.folder.empty()) std::filesystem::create_directories(settings.folder, error);
  for (const std::string& wrong :
       {settings.cluster ? "" : check_cluster_options(options), cannot_be_written({}, settings.folder)})
    if (!wrong.empty()) return refuse("hunt", wrong);
  const bool takes_all = names->empty();
  if (takes_all) *names = {"api", "gossip", "jobs", "raft", shipped_scenarios()};
  if (takes_all && names->back().empty())
    return refuse("hunt",
                  "../share/nomad/scenarios is not installed beside this program. Name a folder of scenarios, or the "
                  "worlds: api gossip jobs raft");
  std::vector<std::string> paths = *names;
  std::erase_if(paths, search::find_small_world);
  auto subjects = subjects_named(paths);
  if (!subjects) return refuse("hunt", subjects.error());
  for (const std::string& name : *names)
    if (const auto* const world = search::find_small_world(name)) subjects->emplace_back(*world, world->default_steps);
  return Hunter(settings, *subjects, per_cause).run(takes_all);
}

}  // namespace simulator::commands
