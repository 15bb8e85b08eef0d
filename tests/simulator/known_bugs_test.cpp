// The checkers find each known bug, and nothing without one.
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "simulator/mutants/known_bugs.hpp"
#include "simulator/promises/promises.hpp"
#include "simulator/search/hunt.hpp"
#include "tests/simulator/program.hpp"
#include "tests/simulator/scenario_files.hpp"
#include "tests/support/paths.hpp"

namespace simulator {
namespace {

class KnownBug : public testing::TestWithParam<const char*> {};

TEST_P(KnownBug, IsFoundWithinTwoHundredSeeds) {
  ASSERT_TRUE(std::filesystem::exists(tests::clang_nomad_sim()))
      << "wanted a build of nomad-sim with the known bugs at " + tests::clang_nomad_sim() +
             ": cmake --preset clang && ninja -C build/clang nomad-sim";
  // Only there is what they break: servers that wait for fewer than there are, folders that cannot be read, starts of
  // tasks that take several steps, servers of two releases.
  static const std::map<std::string_view, std::string_view> where{{"M25", "bootstrap-race"},
                                                                  {"M26", "unreadable-disk"},
                                                                  {"M27", "artifacts"},
                                                                  {"M28", "templates"},
                                                                  {"M150", "template-changes-and-crashes"},
                                                                  {"M151", "template-inputs"},
                                                                  {"M152", "template-inputs"},
                                                                  {"M153", "template-inputs"},
                                                                  {"M240", "secrets-after-restart"},
                                                                  {"M241", "secrets"},
                                                                  {"M242", "secrets"},
                                                                  {"M200", "generated-mesh"},
                                                                  {"M201", "mesh"},
                                                                  {"M202", "mesh"},
                                                                  {"M203", "mesh"},
                                                                  {"M204", "mesh"},
                                                                  {"M205", "mesh"},
                                                                  {"M206", "mesh"},
                                                                  {"M207", "mesh"},
                                                                  {"M208", "mesh"},
                                                                  {"M29", "ports"},
                                                                  {"M30", "lifecycle"},
                                                                  {"M31", "upgrade-and-back"},
                                                                  {"M32", "upgrade-and-back"},
                                                                  {"M33", "volumes"},
                                                                  {"M34", "joined-clusters"},
                                                                  {"M35", "sleeping-server"},
                                                                  {"M36", "nobody-takes-over"},
                                                                  {"M37", "copied-client"},
                                                                  {"M38", "leaving-beside-the-dead"},
                                                                  {"M39", "volumes"},
                                                                  {"M76", "single-writer"},
                                                                  {"M77", "single-writer"},
                                                                  {"M40", "forgotten-tasks"},
                                                                  {"M50", "busy-disks"},
                                                                  {"M51", "service-catalogue"},
                                                                  {"M52", "allocation-networks"},
                                                                  {"M53", "allocation-networks"},
                                                                  {"M57", "failing-checks"},
                                                                  {"M59", "failing-checks"},
                                                                  {"M60", "failing-checks"},
                                                                  {"M61", "consul"},
                                                                  {"M62", "consul"},
                                                                  {"M110", "checked-by-consul"},
                                                                  {"M111", "checked-by-consul"},
                                                                  {"M112", "group-checks"},
                                                                  {"M113", "group-checks"},
                                                                  {"M115", "group-checks"},
                                                                  {"M114", "checked-by-consul"},
                                                                  {"K46", "rolling-updates"},
                                                                  {"M63", "rolling-updates"},
                                                                  {"M64", "periodic-jobs"},
                                                                  {"M48", "environment"},
                                                                  {"M49", "environment"},
                                                                  {"M65", "preemption"},
                                                                  {"M66", "successors"},
                                                                  {"M67", "successors"},
                                                                  {"M68", "hasty-updates"},
                                                                  {"M69", "drain-without-room"},
                                                                  {"M70", "snapshot-restore"},
                                                                  {"M71", "key-rotation"},
                                                                  {"M80", "intruders"},
                                                                  {"M85", "node-identities"},
                                                                  {"M86", "node-identities"},
                                                                  {"M90", "shared-tokens"},
                                                                  {"M91", "servers-by-name"},
                                                                  {"M92", "servers-by-name"},
                                                                  {"M93", "expensive-requests"},
                                                                  {"M170", "podman"},
                                                                  {"M94", "lost-network"},
                                                                  {"M95", "lost-network"},
                                                                  {"M96", "lost-network"}};
  const auto special = where.find(GetParam());
  const Output hunt =
      run_program(tests::clang_nomad_sim() + " run --seeds 200 --jobs 2 --stop-at-first --mutant " + GetParam() + " " +
                  scenario_path(special == where.end() ? "mutants" : std::string(special->second)));
  EXPECT_EQ(hunt.code, 1) << hunt.text;
  const mutants::KnownBug* const known = mutants::find_known_bug(GetParam());
  ASSERT_NE(known, nullptr);
  bool as_named = false;
  std::istringstream names{std::string(known->found_by)};
  for (std::string name; names >> name;) as_named |= hunt.text.find(name + " fell") != std::string::npos;
  EXPECT_TRUE(as_named) << "wanted " << known->found_by << " to fall\n" << hunt.text;
}

INSTANTIATE_TEST_SUITE_P(Simulator, KnownBug,
                         testing::Values("K03", "K04", "K06", "K16", "K22", "K43", "K46", "M23", "M24", "M25", "M26",
                                         "M240", "M241", "M242",  // secrets
                                         "M200", "M201", "M202", "M203", "M204", "M205", "M206", "M207",
                                         "M208",  // Consul Connect
                                         "M150", "M151", "M152", "M153", "M27", "M28", "M29", "M30", "M31", "M32",
                                         "M33", "M34", "M35", "M36", "M37", "M38", "M39", "M40", "M48", "M49", "M50",
                                         "M51", "M52", "M53", "M57", "M59", "M60", "M61", "M62", "M63", "M64", "M65",
                                         "M66", "M67", "M68", "M69", "M70", "M71", "M76", "M77", "M80", "M85", "M86",
                                         "M90", "M91", "M92", "M93", "M94", "M95", "M96", "M110", "M111", "M112",
                                         "M113", "M114", "M115", "M170"),
                         [](const testing::TestParamInfo<const char*>& one) { return std::string(one.param); });

// Those of gossip, in drawn histories of small pools, where hundreds of them take seconds.
class KnownBugOfGossip : public testing::TestWithParam<const char*> {};

TEST_P(KnownBugOfGossip, IsFoundInTheHistoriesOfSmallPools) {
  const Output hunt =
      run_program(tests::clang_nomad_sim() + " gossip --seeds 1000 --mutant " + std::string(GetParam()));
  EXPECT_EQ(hunt.code, 1) << hunt.text;
  const mutants::KnownBug* const known = mutants::find_known_bug(GetParam());
  ASSERT_NE(known, nullptr);
  const std::string fallen = hunt.text.substr(0, hunt.text.find(" fell")).substr(std::string("gossip: ").size());
  EXPECT_TRUE(known->is_found_by(fallen)) << hunt.text;
  // What is printed can be run again, and is the same.
  const std::string file = testing::TempDir() + "gossip-" + GetParam() + ".history";
  std::ofstream(file) << hunt.text.substr(hunt.text.rfind("\nseed ") + 1);
  const Output again =
      run_program(tests::clang_nomad_sim() + " gossip --history " + file + " --mutant " + std::string(GetParam()));
  EXPECT_EQ(again.code, 1) << again.text;
  EXPECT_EQ(again.text.substr(0, again.text.find('\n')), hunt.text.substr(0, hunt.text.find('\n')));
}

INSTANTIATE_TEST_SUITE_P(Simulator, KnownBugOfGossip, testing::Values("K37", "K38", "K39", "K40", "K41", "K42", "M13"),
                         [](const testing::TestParamInfo<const char*>& one) { return std::string(one.param); });

// The short form of the bench (simulator/README.md has the long one): for each invariant a bug that makes it fall.
// Those of gossip, VIEW, NOFALSE, RATE and LEFT, fall above.
TEST(KnownBugs, EachInvariantFallsByOne) {
  const std::string scenarios = scenario_path("mutants") + " " + scenario_path("mutants-calm") + " " +
                                scenario_path("mutants-core") + " " + scenario_path("mutants-jobs") + " " +
                                scenario_path("mutants-reads") + " " + scenario_path("mutants-snapshots");
  const Output bench =
      run_program(tests::clang_nomad_sim() + " mutants " + scenarios +
                  " --only K01,K03,K04,K06,K09,K12,K16,K17,K20,K22,K23,K27,K32,K37,K43,M02,M05,M10,M16,M41,M42"
                  " --base-seeds 1 --budget 120s --no-control");
  EXPECT_EQ(bench.code, 0) << bench.text;
  for (const char* invariant : {"MONO", "COMPLETE", "ELECT", "STEADY", "HEAL", "SMSAFE", "IMMUTABLE", "QUORUM", "LIN",
                                "STATEHASH", "LOGMATCH", "CAP", "EVALEND", "DURABLE"})
    EXPECT_NE(bench.text.find(invariant), std::string::npos) << "nothing made " << invariant << " fall\n" << bench.text;
}

// P01 breaks the first rule of the list, and so on.
TEST(KnownBugs, EachPromiseIsBrokenByOne) {
  const std::vector<std::string_view> rules = promises::invariants();
  const std::set<std::string_view> of_clients{"HANDOVER", "RESTART", "KILL", "VERDICT", "LIFECYCLE", "EVENTS"};
  for (auto rule = rules.begin(); rule != rules.end(); ++rule) {
    const std::string bug = fmt::format(" --mutant P{:02}", rule - rules.begin() + 1);
    const std::string campaign = !of_clients.contains(*rule)
                                     ? " jobs --seeds 3000 --no-shrink"
                                     : " run " + scenario_path("generated") + " --seeds 100 --shrink-time 0";
    const Output found = run_program(tests::clang_nomad_sim() + campaign + bug);
    EXPECT_EQ(found.code, 1) << bug;
    EXPECT_NE(found.text.find(std::string(*rule) + " f"), std::string::npos) << bug << "\n" << found.text;
  }
}

TEST(KnownBugs, AGeneratedFailureIsCutDownToAFewSteps) {
  const Output found = run_program(tests::clang_nomad_sim() + " jobs --mutant P07 --seed 13");
  EXPECT_NE(found.text.find("\n2 of its "), std::string::npos) << found.text;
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
  // A hunt that meets no trouble would prove nothing.
  EXPECT_GT(total.tallies[0].totals.at("a leader was deposed"), 0U);
  EXPECT_GT(total.tallies[0].totals.at("a log was cut"), 0U);
  EXPECT_GT(total.tallies[0].totals.at("a server restarted"), 20U);
}

}  // namespace
}  // namespace simulator
