// The checkers find each known bug, and report nothing when no bug is enabled. A patch's "Hunted in:" line names the
// test that looks for its bug (simulator/mutants/README.md). A test suite that needs the Clang build must have a name
// that starts with KnownBug.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <ostream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "simulator/mutants/hunts.hpp"
#include "simulator/mutants/known_bugs.hpp"
#include "simulator/rules/jobs/promises.hpp"
#include "simulator/search/hunt.hpp"
#include "tests/simulator/program.hpp"
#include "tests/simulator/scenario_files.hpp"
#include "tests/support/paths.hpp"

namespace simulator::mutants {

// GoogleTest finds PrintTo by argument-dependent lookup, so it must be in the namespace of Hunt.
static void PrintTo(const Hunt& hunt, std::ostream* out) { *out << hunt.bug << " in " << hunt.scenario; }

}  // namespace simulator::mutants

namespace simulator {
namespace {

using mutants::Suite;

Output run_with_known_bugs(const std::string& arguments) {
  if (std::filesystem::exists(tests::clang_nomad_sim())) return run_program(tests::clang_nomad_sim() + " " + arguments);
  return {.code = -1, .text = tests::clang_nomad_sim() + " is missing: scripts/build clang nomad-sim"};
}

// Succeeds if the search failed and printed the name of an invariant from the bug's "Found by:" line, followed by
// `verb`.
testing::AssertionResult has_found(const Output& search, std::string_view bug, std::string_view verb) {
  const std::string found_by(mutants::find_known_bug(bug)->found_by);
  std::istringstream names(found_by);
  for (std::string name; names >> name;)
    if (search.code == 1 && search.text.contains(fmt::format(" {} {}", name, verb))) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "expected one of " << found_by << " to fail; exit code " << search.code << "\n"
                                     << search.text;
}

std::string name_of_hunt(const testing::TestParamInfo<mutants::Hunt>& one) {
  std::string name = fmt::format("{}_{}", one.param.bug, one.param.scenario);
  std::ranges::replace(name, '-', '_');
  return name;
}

class KnownBug : public testing::TestWithParam<mutants::Hunt> {};

TEST_P(KnownBug, IsFoundInItsScenario) {
  const mutants::Hunt& hunt = GetParam();
  const Output search = run_with_known_bugs(
      fmt::format("run {} --seed {} --seeds {} --jobs 2 --stop-at-first --shrink-time 0 --mutant {}",
                  scenario_path(std::string(hunt.scenario)), hunt.first_seed, hunt.seeds, hunt.bug));
  EXPECT_TRUE(has_found(search, hunt.bug, "fell"));
}

INSTANTIATE_TEST_SUITE_P(Simulator, KnownBug, testing::ValuesIn(mutants::hunts_in(Suite::scenario)), name_of_hunt);

class KnownBugOfSmallWorld : public testing::TestWithParam<mutants::Hunt> {};

TEST_P(KnownBugOfSmallWorld, IsFoundAndReplaysFromItsFile) {
  const mutants::Hunt& hunt = GetParam();
  const Output search =
      run_with_known_bugs(fmt::format("{} --seed {} --seeds {} --no-shrink --save {} --mutant {}", hunt.scenario,
                                      hunt.first_seed, hunt.seeds, testing::TempDir(), hunt.bug));
  ASSERT_EQ(search.code, 1) << search.text;
  const std::string file = search.text.substr(0, search.text.find(": "));
  EXPECT_TRUE(has_found(run_with_known_bugs("replay --quiet " + file), hunt.bug, "fell"));
  std::filesystem::remove(file);
}

INSTANTIATE_TEST_SUITE_P(Simulator, KnownBugOfSmallWorld, testing::ValuesIn(mutants::hunts_in(Suite::histories)),
                         name_of_hunt);

TEST(KnownBugs, APrintedGossipHistoryFailsInTheSameWay) {
  const Output hunt = run_with_known_bugs("gossip --seeds 1000 --mutant K41");
  ASSERT_EQ(hunt.code, 1) << hunt.text;
  const std::string file = testing::TempDir() + "gossip-K41.history";
  std::ofstream(file) << hunt.text.substr(hunt.text.rfind("\nseed ") + 1);
  const Output again = run_with_known_bugs("gossip --mutant K41 --history " + file);
  EXPECT_EQ(again.code, 1) << again.text;
  EXPECT_EQ(again.text.substr(0, again.text.find('\n')), hunt.text.substr(0, hunt.text.find('\n')));
}

// A quick check that each of these invariants fails for some bug. The histories above cover the gossip invariants
// (VIEW, NOFALSE, RATE and LEFT).
TEST(KnownBugs, EachInvariantFallsByOne) {
  const std::string scenarios = scenario_path("mutants") + " " + scenario_path("mutants-calm") + " " +
                                scenario_path("mutants-core") + " " + scenario_path("mutants-jobs") + " " +
                                scenario_path("mutants-reads") + " " + scenario_path("mutants-snapshots");
  const Output bench =
      run_with_known_bugs(fmt::format("mutants {} --only {} --base-seeds 1 --budget 120s --no-control", scenarios,
                                      fmt::join(mutants::bugs_hunted_in(Suite::short_bench), ",")));
  EXPECT_EQ(bench.code, 0) << bench.text;
  for (const char* invariant : {"MONO", "COMPLETE", "ELECT", "STEADY", "HEAL", "SMSAFE", "IMMUTABLE", "QUORUM", "LIN",
                                "STATEHASH", "LOGMATCH", "PLACE", "REST", "DURABLE"})
    EXPECT_NE(bench.text.find(invariant), std::string::npos) << "nothing made " << invariant << " fall\n" << bench.text;
}

// Every guarantee must have a known bug that violates it. The tests above then show that its checker detects the
// violation.
TEST(MutantTable, HasABugForEachPromise) {
  for (const std::string_view promise : promises::invariants())
    EXPECT_TRUE(std::ranges::any_of(mutants::known_bugs(),
                                    [&](const mutants::KnownBug& bug) { return bug.found_by == promise; }))
        << "no patch says \"Found by: " << promise << "\"";
}

TEST(KnownBugs, AGeneratedFailureIsCutDownToAFewSteps) {
  const Output found = run_with_known_bugs("jobs --mutant P07 --seed 214");
  EXPECT_NE(found.text.find("\nshowing 2 of the history's "), std::string::npos) << found.text;
  EXPECT_NE(found.text.find("  drain client-"), std::string::npos) << found.text;
}

TEST(KnownBugs, NothingFallsWithoutThem) {
  const auto scenario = load_scenario(scenario_path("mutants"));
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  const search::Hunted total =
      search::hunt({*scenario}, {.seeds = 200, .jobs = 2, .keep_going = true}, [](const search::Hunted&) {});
  std::string fallen;
  for (const search::Group& group : total.groups)
    fallen += "seed " + text_of(group.first.result.lineage) + ": " + why(group.first.result);
  EXPECT_EQ(total.tallies[0].held, 200U) << fallen;
  // A search that encounters no faults would prove nothing.
  EXPECT_GT(total.tallies[0].totals.at("a leader was deposed"), 0U);
  EXPECT_GT(total.tallies[0].totals.at("a log was cut"), 0U);
  EXPECT_GT(total.tallies[0].totals.at("a server restarted"), 20U);
}

}  // namespace
}  // namespace simulator
