#include "simulator/tools/commands/failure_cause.hpp"

#include <chrono>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/describe/text.hpp"
#include "simulator/run/seed.hpp"
#include "simulator/search/case.hpp"
#include "simulator/search/prove.hpp"

namespace simulator::commands {
namespace {

constexpr std::uint64_t default_cause_runs = 300;

bool is_proof_off(const CauseLimits& limits) {
  return limits.runs ? *limits.runs == 0 : limits.time <= core::Duration{};
}

}  // namespace

void add_cause_option(Options& options, std::optional<std::uint64_t>& runs) {
  options.custom("--cause-runs", "N",
                 fmt::format("trial runs to prove a failure's cause; 0 disables it (default: {}, with a time limit)",
                             default_cause_runs),
                 [&runs](const std::string& text) {
                   runs = core::base::parse_number<std::uint64_t>(text);
                   return runs ? "" : fmt::format("expects a number, found \"{}\"", text);
                 });
}

report::Proof prove_run(const Scenario& scenario, const RunOptions& options, const CauseLimits& limits) {
  if (is_proof_off(limits)) return {.remark = "add --cause-runs N to prove it"};
  search::TrialBudget budget{.interrupted = limits.interrupted, .max_runs = limits.runs.value_or(default_cause_runs)};
  if (!limits.runs) budget.deadline = std::chrono::steady_clock::now() + limits.time;
  return search::prove_cause(scenario, options, budget);
}

report::Proof prove_seed(const Scenario& scenario, const RunResult& failed, std::optional<std::uint64_t> runs,
                         core::Duration& shrink_time, const std::atomic<bool>* interrupted) {
  const auto began = std::chrono::steady_clock::now();
  const CauseLimits limits{runs, shrink_time / 2, interrupted};
  RunOptions options = Seed::of(failed).applied_to({});
  // A future draws from the trace before it, so a trial would get other faults. Its recorded choices keep them.
  search::Case recorded;
  if (failed.future && !is_proof_off(limits)) {
    options.record = true;
    recorded = search::case_of(run_once(scenario, options));
    options = search::options_for(recorded);
  }
  report::Proof proof = prove_run(scenario, options, limits);
  if (!runs) shrink_time -= std::min<core::Duration>(std::chrono::steady_clock::now() - began, limits.time);
  return proof;
}

std::string serve_command(const std::string& program, const std::string& run, const RunResult& failed) {
  const auto at = std::chrono::ceil<std::chrono::milliseconds>(failed.violations[0].at - TrueTime{});
  const core::Duration before = std::max<core::Duration>(at - std::chrono::milliseconds(1), {});
  return fmt::format("{} serve {} --at {}", program, run, core::describe::duration_text(before));
}

std::string run_arguments(const Scenario& scenario, const std::string& seed, const std::string& mutant) {
  return fmt::format("{} --seed {}{}", scenario.file, seed, mutant.empty() ? "" : " --mutant " + mutant);
}

std::string cause_lines(const report::Proof& proof) {
  return proof.result == report::Proof::Result::not_tried ? "" : report::proof_text(proof, "  ");
}

}  // namespace simulator::commands
