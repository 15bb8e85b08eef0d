// Whole clusters: the same seed gives the same run, and every build the same trace. library_test.cpp runs each
// scenario from several seeds.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "core/base/release.hpp"
#include "simulator/run/difference.hpp"
#include "tests/simulator/program.hpp"
#include "tests/simulator/scenario_files.hpp"
#include "tests/support/paths.hpp"

namespace simulator {
namespace {

std::vector<std::string> all_scenarios() {
  std::vector<std::string> out;
  for (const auto& entry : std::filesystem::directory_iterator(tests::source_dir() + "/scenarios"))
    if (entry.path().extension() == ".yaml") out.push_back(entry.path().stem().string());
  std::sort(out.begin(), out.end());
  return out;
}

class EachScenario : public testing::TestWithParam<std::string> {};

TEST_P(EachScenario, Holds) {
  const auto scenario = load_scenario(scenario_path(GetParam()));
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  const RunResult result = run_once(*scenario, {.seed = 1});
  EXPECT_EQ(result.verdict, Verdict::held) << why(result);
}

TEST_P(EachScenario, GivesTheSameTraceTwice) {
  const auto scenario = load_scenario(scenario_path(GetParam()));
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  const RunResult result = run_once(*scenario, {.seed = 11});
  EXPECT_EQ(result.verdict, Verdict::held)
      << (result.violations.empty() ? result.error : result.violations.front().what);
  EXPECT_EQ(find_difference(*scenario, result), "");
  EXPECT_NE(run_once(*scenario, {.seed = 12}).trace_hash, result.trace_hash);
}

RunResult run_of(const std::string& text, std::uint64_t seed) {
  const auto scenario = read_scenario("test.yaml", text);
  EXPECT_TRUE(scenario.has_value()) << scenario.error();
  return scenario ? run_once(*scenario, {.seed = seed}) : RunResult{};
}

// A follower that takes a little longer answers all the same: its leader reaches a majority.
TEST(Run, SlowMachinesBreakNothing) {
  for (const char* by : {"1ms", "30ms", "150ms"})
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const RunResult result =
          run_of("cluster: {servers: 3}\nuntil: 35s\ntimeline:\n  - {at: 10s, slow: followers, by: " + std::string(by) +
                     ", for: 20s}\n",
                 seed);
      EXPECT_EQ(result.verdict, Verdict::held) << by << " " << why(result);
    }
}

// It objects, and is there for all the others, as Serf has it.
TEST(Run, ALivingServerThatIsForcedToLeaveStays) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult result =
        run_of("cluster: {servers: 3}\nuntil: 40s\ntimeline:\n  - {every: 10s, force_leave: 1 random server}\n", seed);
    EXPECT_EQ(result.verdict, Verdict::held) << why(result);
  }
}

// What is lost each time is lost for streams, too.
TEST(Run, ALeaderWhoseLinksLoseAllLeadsNoMore) {
  const RunResult result = run_of(
      "cluster: {servers: 3}\nuntil: 40s\ntimeline:\n  - {at: 10s, flaky: \"leader | rest\", drop: 100%, for: 20s}\n",
      1);
  EXPECT_EQ(result.verdict, Verdict::held) << why(result);
  EXPECT_GT(result.coverage.count("a leader was deposed"), 0U);
}

TEST(Run, LossReachesLinksWithTheirOwnSettings) {
  const RunResult result = run_of(
      "cluster: {servers: 3}\n"
      "network: {same_rack: {latency: 1ms}}\n"
      "timeline: [{at: 10s, loss: 100%, for: 15s}]\n"
      "expect: [{count_of: leader lost, is: 1..9, from: 10s}]\n"
      "until: 40s\n",
      1);
  EXPECT_EQ(result.verdict, Verdict::held) << why(result);
}

TEST(Run, InRestrictsASet) {
  const RunResult result = run_of(
      "cluster: {servers: [{count: 2}, {count: 1, datacenter: far}]}\n"
      "sets: {trio: servers}\n"
      "timeline: [{at: 10s, crash: trio in far}]\n"
      "expect: [{count_of: agent ended, is: 1}]\n"
      "until: 40s\n",
      1);
  EXPECT_EQ(result.verdict, Verdict::held) << why(result);
}

TEST(Run, ReformatDamagesOnlyAMinority) {
  const RunResult result = run_of(
      "cluster: {servers: 3}\n"
      "timeline: [{at: 10s, reformat: servers}]\n"
      "expect: [{count_of: agent ended, is: 1}]\n"
      "until: 40s\n",
      1);
  EXPECT_EQ(result.verdict, Verdict::held) << why(result);
}

TEST(Run, CloneCopiesARunningNode) {
  const RunResult result = run_of(
      "cluster: {servers: 1, clients: 2}\n"
      "timeline: [{at: 25s, clone: 1 random client, onto: client-2}]\n"
      "expect: [{count_of: agent client-2 ended, is: 1..9}]\n"
      "until: 40s\n",
      1);
  EXPECT_EQ(result.verdict, Verdict::held) << why(result);
}

TEST(Program, SaysWhatIsWrongWithAScenario) {
  const std::string file = testing::TempDir() + "/wrong.yaml";
  std::FILE* const out = fopen(file.c_str(), "w");
  ASSERT_NE(out, nullptr);
  fputs("cluster: {servers: 3}\nuntill: 1m\n", out);
  fclose(out);
  const Output wrong = run_program(tests::nomad_sim() + " " + file);
  EXPECT_EQ(wrong.code, 2);
  EXPECT_NE(wrong.text.find("wrong.yaml:2:1: found \"untill\""), std::string::npos) << wrong.text;
  EXPECT_NE(wrong.text.find("(did you mean until?)"), std::string::npos) << wrong.text;
}

TEST(Program, KnowsItsOptions) {
  EXPECT_EQ(run_program(tests::nomad_sim() + " --help").code, 0);
  EXPECT_TRUE(run_program(tests::nomad_sim() + " --version")
                  .text.starts_with("nomad-sim v" NOMAD_VERSION " (build " NOMAD_VERSION "-"));
  const Output wrong = run_program(tests::nomad_sim() + " run x.yaml --sed 3");
  EXPECT_EQ(wrong.code, 2);
  EXPECT_NE(wrong.text.find("did you mean --seed?"), std::string::npos) << wrong.text;
  EXPECT_EQ(run_program(tests::nomad_sim() + " replay /nowhere").code, 2);
}

std::string trace_of(const std::string& program, const std::string& scenario) {
  const Output run = run_program(program + " run --quiet --seed 5 " + scenario_path(scenario));
  const auto at = run.text.find("trace ");
  return at == std::string::npos ? run.text : run.text.substr(at, 22);
}

TEST_P(EachScenario, GivesTheSameTraceInTheClangBuild) {
  ASSERT_TRUE(std::filesystem::exists(tests::clang_nomad_sim()))
      << "wanted the Clang build of nomad-sim at " + tests::clang_nomad_sim() +
             ": cmake --preset clang && ninja -C build/clang nomad-sim";
  const std::string trace = trace_of(tests::nomad_sim(), GetParam());
  EXPECT_TRUE(trace.starts_with("trace ")) << trace;
  EXPECT_EQ(trace, trace_of(tests::clang_nomad_sim(), GetParam()));
}

INSTANTIATE_TEST_SUITE_P(Simulator, EachScenario, testing::ValuesIn(all_scenarios()),
                         [](const testing::TestParamInfo<std::string>& one) {
                           std::string name = one.param;
                           std::replace(name.begin(), name.end(), '-', '_');
                           return name;
                         });

TEST(GossipHistory, IsReadFromAFileAndRefusedWithTheLineThatIsWrong) {
  const std::string file = testing::TempDir() + "gossip.history";
  const std::string command = tests::nomad_sim() + " gossip --history " + file;
  std::ofstream(file)
      << "# b dies and comes back\nseed 7, 3 members\n  5000 ms pass\n  b is killed\n  b starts and joins\n";
  const Output held = run_program(command);
  EXPECT_EQ(held.code, 0) << held.text;
  EXPECT_EQ(held.text.rfind("gossip: HELD in this history\n", 0), 0U) << held.text;
  std::ofstream(file) << "seed 7, 3 members\n  d is killed\n";
  const Output refused = run_program(command);
  EXPECT_EQ(refused.code, 2);
  EXPECT_NE(refused.text.find(file + ": line 2: \"d is killed\" is not a valid operation for a pool of 3 members"),
            std::string::npos)
      << refused.text;
  EXPECT_EQ(run_program(command + ".none").code, 2);
}

TEST(ApiScenario, IsRefusedIfItsModelCouldNotFollow) {
  const auto error = [](const std::string& keys) {
    const auto read = read_scenario(scenario_path("refused"), "cluster: {servers: 1, clients: 1}\nuntil: 90s\n" + keys);
    return read ? "" : read.error();
  };
  EXPECT_TRUE(error("api: {from: 100s}").contains("an earlier"));
  EXPECT_TRUE(error("api: {}\nworkload: {}").contains("cannot follow"));
  EXPECT_TRUE(
      error("api: {features: [operations]}\ntimeline: [{at: 9s, run: jobs/fleet.nomad}]").contains("in the timeline"));
}

}  // namespace
}  // namespace simulator
