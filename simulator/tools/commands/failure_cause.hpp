// How `run`, `hunt` and `replay` prove the cause of a failure, and name the moment before it.
#pragma once

#include <atomic>
#include <optional>
#include <string>

#include "simulator/options.hpp"
#include "simulator/report/proof.hpp"
#include "simulator/run/run.hpp"

namespace simulator::commands {

/// Adds --cause-runs. Without it, a proof has a default number of runs and a time limit.
void add_cause_option(Options& options, std::optional<std::uint64_t>& runs);

struct CauseLimits {
  std::optional<std::uint64_t> runs;
  core::Duration time{};  // applies only without `runs`
  const std::atomic<bool>* interrupted = nullptr;
};

/// Proves the cause of the run that `options` make.
report::Proof prove_run(const Scenario& scenario, const RunOptions& options, const CauseLimits& limits);
/// Proves the cause of a run from a seed. Without `runs`, it may take half of `shrink_time`, and subtracts what it
/// took.
report::Proof prove_seed(const Scenario& scenario, const RunResult& failed, std::optional<std::uint64_t> runs,
                         core::Duration& shrink_time, const std::atomic<bool>* interrupted);

/// "nomad-sim serve a.yaml --seed 8 --at 52.3s". `run` is the file with the options that make the run.
std::string serve_command(const std::string& program, const std::string& run, const RunResult& failed);
/// "a.yaml --seed 8 --mutant K04".
std::string run_arguments(const Scenario& scenario, const std::string& seed, const std::string& mutant);

/// The lines for a terminal. Empty if no proof was tried.
std::string cause_lines(const report::Proof& proof);

}  // namespace simulator::commands
