// No expectation may be HELD in a rehearsal and false when the same story is played in the full simulator.
//
// REHEARSAL_TRIALS="FIRST COUNT" chooses other seeds for Accuracy.OfAFewClusters. With a count of 1 it prints the
// trial.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <ranges>
#include <sstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/simulator/rehearse/full_run.hpp"
#include "tests/simulator/rehearse/rehearsed.hpp"

namespace tests::rehearse {
namespace {

/// Counts the verdicts on expectations that were true, and on those that were false.
struct Verdicts {
  std::map<std::string, int> of_true;
  std::map<std::string, int> of_false;

  int all_true() { return of_true["HELD"] + of_true["UNPROVEN"] + of_true["FAILED"]; }
  int all_false() { return of_false["HELD"] + of_false["UNPROVEN"] + of_false["FAILED"]; }
};
using VerdictsByKind = std::map<std::string, Verdicts>;

std::string kind_of(const std::string& expectation) {
  if (expectation.contains(">=")) return "JOB >= N";
  return expectation.contains("within") ? "recovered within" : expectation;
}

void compare(Trial trial, bool verbose, VerdictsByKind& verdicts) {
  SCOPED_TRACE(fmt::format("REHEARSAL_TRIALS='{} 1'", trial.seed));
  if (verbose)
    fmt::print("{}\n{}\nThe update:\n{}\n", scenario_text(trial), fmt::join(trial.jobs | std::views::values, "\n"),
               trial.update);
  auto full = run_in_full(trial);
  ASSERT_TRUE(full) << full.error();
  // A job that has ended cannot be named in an expectation.
  for (const auto& [id, file] : trial.jobs)
    if (std::ranges::none_of(full->capture.jobs, [&id](const auto& job) { return job->id == id; }))
      std::erase_if(trial.expectations, [&id](const std::string& text) { return text.starts_with(id + " >="); });
  // Unlike a real agent, a simulated one does not report its settings. Drawn clusters have the default heartbeats.
  full->capture.knows_heartbeats = true;
  const auto outcome = rehearsed(trial, full->capture);
  ASSERT_EQ(outcome.error, "");
  if (verbose) {
    fmt::print("{}\nIn the full run:\n", printed(outcome));
    for (const auto& [id, job] : full->jobs) fmt::print("{} serves {}\n", id, job.history);
  }
  for (const std::string& expectation : trial.expectations) {
    const std::string verdict = verdict_of(outcome, expectation);
    const std::string facts = full->contradiction(expectation);
    for (Verdicts* const into : {&verdicts[kind_of(expectation)], &verdicts["all"]})
      ++(facts.empty() ? into->of_true : into->of_false)[verdict];
    if (verbose) fmt::print("{}: {}: {}\n", verdict, expectation, facts.empty() ? "true" : "false");
    for (const auto& scope : outcome.doubt_scopes)
      if (verbose && verdict == "UNPROVEN" && std::ranges::count(scope.expectations, expectation) > 0)
        fmt::print("  because: {}\n", scope.doubt);
    if (verdict == "HELD" && !facts.empty()) ADD_FAILURE() << "HELD: " << expectation << ", but " << facts;
  }
}

VerdictsByKind compare_trials(std::uint64_t first, std::uint64_t count) {
  VerdictsByKind out;
  for (std::uint64_t seed = first; seed < first + count; ++seed) compare(draw_trial(seed), count == 1, out);
  for (auto& [kind, one] : out)
    fmt::print(
        "[measured] {}: of {} true, {} HELD, {} UNPROVEN, {} FAILED; of {} false, {} HELD, {} UNPROVEN, {} FAILED\n",
        kind, one.all_true(), one.of_true["HELD"], one.of_true["UNPROVEN"], one.of_true["FAILED"], one.all_false(),
        one.of_false["HELD"], one.of_false["UNPROVEN"], one.of_false["FAILED"]);
  return out;
}

// An answer that is always unproven, or always fails, would never be wrong.
void expect_useful(Verdicts& verdicts) {
  EXPECT_GT(verdicts.of_true["HELD"] * 2, verdicts.all_true());
  EXPECT_GT(verdicts.of_false["FAILED"] * 4, verdicts.all_false() * 3);
}

TEST(Accuracy, OfAFewClusters) {
  std::uint64_t first = 1;
  std::uint64_t count = 16;
  if (const char* const chosen = std::getenv("REHEARSAL_TRIALS")) {
    ASSERT_TRUE(std::istringstream(chosen) >> first >> count) << "REHEARSAL_TRIALS must be a first seed and a count";
  }
  VerdictsByKind verdicts = compare_trials(first, count);
  if (count > 1) expect_useful(verdicts["all"]);
}

TEST(Accuracy, OfTwoHundredClusters) {
  for (auto& [kind, verdicts] : compare_trials(1, 200)) {
    SCOPED_TRACE(kind);
    EXPECT_GT(verdicts.of_true["HELD"] * 3, verdicts.all_true());
    if (kind == "all") expect_useful(verdicts);
  }
}

}  // namespace
}  // namespace tests::rehearse
