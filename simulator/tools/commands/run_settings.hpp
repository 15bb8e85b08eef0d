// What `nomad-sim run` was asked for, and its two parts: one run, and a campaign of many.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "simulator/run/run.hpp"
#include "simulator/search/futures.hpp"
#include "simulator/search/shards/settings.hpp"
#include "simulator/tools/commands/reporting.hpp"

namespace simulator::commands {

struct RunSettings {
  std::string program;
  io_sim::Lineage seed{1};
  std::uint64_t seeds = 0;  // 0: one run, or with `time` as many as fit into it
  std::uint64_t jobs = 1;
  core::Duration time{};  // none: no limit
  bool keep_going = false;
  bool stop_at_first = false;
  bool unguided = false;
  bool points = false;
  bool check_determinism = false;
  core::Duration shrink_time{20'000'000'000};
  std::string folder = ".";
  std::string trace_file;
  bool quiet = false;
  std::string mutant;
  ReportSettings reports;
  std::uint64_t shard_seeds = 0;                   // 0: the campaign is not divided
  std::optional<shards::ClusterSettings> cluster;  // nothing: on this machine
  std::optional<Future> future{};                  // of `seed`
  search::Branching branching{};
  std::optional<std::uint64_t> cause_runs{};
};

/// Many runs of the scenarios: what failed, and the sums. The exit code.
int run_campaign(const RunSettings& settings, const std::vector<Scenario>& scenarios);

/// Saves the failed run, cuts it down until the time is over or `interrupted` is set, and prints and gives the command
/// that replays it.
std::string keep_failure(const RunSettings& settings, const Scenario& scenario, const RunResult& failed,
                         const std::atomic<bool>* interrupted = nullptr);

struct ExaminedFailure {
  std::string replay;  // the command
  report::Proof proof;
};
/// Proves and prints the cause of the failed run, then does what keep_failure() does. Both share the time to shrink.
ExaminedFailure examine_failure(RunSettings settings, const Scenario& scenario, const RunResult& failed,
                                const std::atomic<bool>* interrupted = nullptr);

/// Replaces each folder with its scenario files.
std::expected<std::vector<std::string>, std::string> scenario_files(const std::vector<std::string>& named);

}  // namespace simulator::commands
