// A run is reported as unproven if a job was never placed, or if a requirement was met only after `until`.
#include <filesystem>
#include <fstream>
#include <string>

#include <gtest/gtest.h>

#include "simulator/run/run.hpp"
#include "tests/simulator/program.hpp"
#include "tests/support/paths.hpp"

namespace simulator {
namespace {

std::string job_group(const std::string& name, const std::string& driver, const std::string& config) {
  return "group \"" + name + "\" {\ntask \"t\" {\ndriver = \"" + driver + "\"\nconfig {\n" + config + "\n}\n}\n}\n";
}

class Unproven : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(folder_.data()), nullptr);
    const std::string plain = job_group("plain", "raw_exec", "command = \"/bin/a\"");
    const std::string windows = "constraint {\nattribute = \"${attr.kernel.name}\"\nvalue = \"windows\"\n}\n";
    std::string picky = job_group("picky", "raw_exec", "command = \"/bin/a\"");
    picky.insert(picky.find("task "), windows);
    write("plain.nomad", "job \"plain\" {\n" + plain + "}\n");
    write("picky.nomad", "job \"picky\" {\n" + picky + "}\n");
    write("half.nomad", "job \"half\" {\n" + plain + picky + "}\n");
    write("system.nomad", "job \"system\" {\ntype = \"system\"\n" + picky + "}\n");
    write("parent.nomad", "job \"parent\" {\ntype = \"batch\"\nparameterized {}\n" + picky + "}\n");
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  void write(const std::string& name, const std::string& text) const { std::ofstream(folder_ + "/" + name) << text; }
  Output sim(const std::string& scenario, const std::string& flags = "") const {
    write("a.yaml", scenario);
    return run_in_folder(folder_, "GITHUB_ACTIONS= " + tests::nomad_sim() + " a.yaml --shrink-time 0s " + flags);
  }
  Output with(const std::string& timeline, const std::string& expect = "", const std::string& flags = "") const {
    return sim("cluster: {servers: 1, clients: 2, config: {min_heartbeat_ttl: 2s}}\nuntil: 40s\ntimeline: [" +
                   timeline + "]\n" + (expect.empty() ? "" : "expect: [" + expect + "]\n"),
               flags);
  }
  std::string file(const std::string& name) const { return run_in_folder(folder_, "cat " + name).text; }

  std::string folder_ = testing::TempDir() + "unproven-XXXXXX";
};

testing::AssertionResult says(const std::string& text, const std::string& part) {
  if (text.find(part) != std::string::npos) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "wanted \"" << part << "\" in:\n" << text;
}

testing::AssertionResult ends(const Output& run, int code, const std::string& part) {
  if (run.code == code) return says(run.text, part);
  return testing::AssertionFailure() << "exit code " << run.code << ", wanted " << code << ":\n" << run.text;
}

const std::string run_picky = "{at: 32s, run: picky.nomad}";
const std::string not_windows = R"(the constraint "${attr.kernel.name} = windows" is not met on 2 nodes)";

TEST_F(Unproven, TheVerdictNamesTheJobAndTheReason) {
  const Output run = with(run_picky, "", "--quiet --json a.json --junit a.xml --html a.html");
  EXPECT_TRUE(ends(run, 4, "a: UNPROVEN  seed 1"));
  EXPECT_TRUE(says(run.text, "job picky was never placed: " + not_windows));
  EXPECT_FALSE(says(run.text, "HELD"));
  EXPECT_TRUE(says(file("a.json"), R"("passed":false,"complete":true,"held":0,"unproven":1,"fell":0)"));
  EXPECT_TRUE(says(file("a.json"), R"("verdict":"unproven")"));
  EXPECT_TRUE(says(file("a.xml"), R"(<failure type="UNPROVEN" message="job picky was never placed: )"));
  EXPECT_TRUE(says(file("a.html"), R"("verdict":"unproven")"));
}

TEST_F(Unproven, HasTheCausesOfTheDiagnosis) {
  EXPECT_TRUE(ends(with("{at: 32s, run: plain.nomad, memory_mb: 90000}"), 4,
                   "never placed: there is not enough free memory (90000 MiB needed) on 2 nodes. The scenario may "
                   "need: a larger `memory_mb`"));
  EXPECT_TRUE(ends(sim("cluster: {servers: 1}\nuntil: 10s\ntimeline: [{at: 5s, run: plain.nomad}]\n"), 4,
                   "job plain was never placed: no node is ready and eligible in node pool"));
}

TEST_F(Unproven, ASystemJobHasAReasonThoughItsEvaluationHasNone) {
  EXPECT_TRUE(ends(with("{at: 32s, run: system.nomad}"), 4, "job system was never placed: " + not_windows));
}

TEST_F(Unproven, AJobThatNoServerAcceptsIsNamedWithTheirAnswer) {
  write("elsewhere.nomad",
        "job \"elsewhere\" {\nnamespace = \"prod\"\n" + job_group("plain", "raw_exec", "command = \"/bin/a\"") + "}\n");
  const Output run = with("{at: 32s, run: elsewhere.nomad}");
  EXPECT_TRUE(ends(run, 4, "the job in elsewhere.nomad was never registered: "));
  EXPECT_TRUE(says(run.text, "nonexistent namespace"));
}

TEST_F(Unproven, OneGroupOfAJobIsEnough) {
  EXPECT_TRUE(ends(with("{at: 32s, run: half.nomad}"), 4, "task group \"picky\" of job half was never placed"));
}

TEST_F(Unproven, StoppingAJobThatCouldNotBePlacedProvesNothing) {
  EXPECT_TRUE(ends(with(run_picky + ", {at: 35s, stop: picky, purge: true}"), 4, "job picky was never placed"));
}

TEST_F(Unproven, AJobThatNoSchedulerLookedAtCountsOnlyWhileItIsWanted) {
  const std::string slow =
      "cluster: {servers: 1, clients: 1, config: {num_schedulers: 0}}\nuntil: 10s\nconverges: false\n"
      "timeline:\n  - {at: 5s, run: plain.nomad}\n";
  EXPECT_TRUE(ends(sim(slow), 4, "job plain was never placed: none of its evaluations finished"));
  EXPECT_TRUE(ends(sim(slow + "  - {at: 7s, stop: plain}\n"), 0, "a: HELD"));
}

TEST_F(Unproven, TheEndingWaitsForAClientThatHasNotRegisteredYet) {
  EXPECT_TRUE(ends(sim("cluster: {servers: 1, clients: 1}\nuntil: 10s\nsettle: 3m\n"
                       "timeline: [{at: 1ms, partition: clients | servers}, {at: 5s, run: plain.nomad}]\n"),
                   0, "job plain: 1 of 1 running"));
}

TEST_F(Unproven, JobsThatWantNothingHold) {
  EXPECT_TRUE(
      ends(with("{at: 32s, run: picky.nomad, count: 0}, {at: 32s, run: parent.nomad, count: 0}"), 0, "a: HELD"));
}

TEST_F(Unproven, ADispatchedJobIsNamedByItsParent) {
  EXPECT_TRUE(ends(with("{at: 32s, run: parent.nomad}, {at: 34s, operator: job dispatch -detach parent}"), 4,
                   "job parent was never placed: " + not_windows));
}

TEST_F(Unproven, TheScenarioMayExpectIt) {
  for (const char* expect :
       {"{job: picky, unplaced: true}", "{job: 'pi*', unplaced: true}", "{job: picky, running: 0}"})
    EXPECT_TRUE(ends(with(run_picky, expect), 0, "as expected: job picky was never placed")) << expect;
  EXPECT_TRUE(ends(with(run_picky + ", {at: 32s, run: system.nomad}", "{job: picky, unplaced: true}"), 4,
                   "\n  job system was never placed"));
  EXPECT_TRUE(ends(with(run_picky, "{job: 'x*', unplaced: true}"), 2, "which the scenario never runs"));
}

TEST_F(Unproven, TheExpectationFailsWhenTheJobIsPlaced) {
  EXPECT_TRUE(ends(with("{at: 32s, run: plain.nomad}", "{job: plain, unplaced: true}"), 1,
                   "EXPECT fell: a.yaml:4: job plain was placed, but was expected to stay unplaced"));
}

TEST_F(Unproven, AnExpectationIsOfOneRegion) {
  const std::string two =
      "cluster: {servers: [{count: 1, region: eu}, {count: 1, region: us}]}\nuntil: 15s\n"
      "timeline: [{at: 10s, run: plain.nomad, region: us}]\n";
  EXPECT_TRUE(ends(sim(two + "expect: [{job: plain, unplaced: true}]\n"), 4, "job plain (region us) was never placed"));
  EXPECT_TRUE(ends(sim(two + "expect: [{job: plain, region: us, unplaced: true}]\n"), 0, "a: HELD"));
}

TEST_F(Unproven, GeneratedJobsAreProvedByOneOfThem) {
  const std::string too_large = "{at: 33s, run: plain.nomad, id: 'w*', memory_mb: 90000}";
  EXPECT_TRUE(ends(with(too_large + ", " + too_large), 4, "job w* was never placed (2 of 2 jobs)"));
  EXPECT_TRUE(ends(with("{at: 32s, run: plain.nomad, id: 'w*'}, " + too_large), 0,
                   "note: job w* was never placed (1 of 2 jobs)"));
}

TEST_F(Unproven, ACampaignIsUnprovenWhenNoRunPlacedTheJob) {
  const Output never = with(run_picky, "", "--seeds 2");
  EXPECT_TRUE(ends(never, 4, "a: 0 held, 0 fell, 2 unproven;"));
  EXPECT_TRUE(says(never.text, "a: UNPROVEN in 2 runs: job picky was never placed: " + not_windows));
  const Output sometimes =
      sim("cluster: {servers: 1, clients: 0..1}\nuntil: 35s\ntimeline: [{at: 32s, run: plain.nomad}]\n", "--seeds 8");
  EXPECT_TRUE(ends(sometimes, 0, " unproven;"));
}

TEST_F(Unproven, RequireIsNotMetAfterTheFaultsHaveEnded) {
  const std::string quiet =
      "cluster: {servers: 1}\nregisters: {registers: 1, clients: 2, from: 6s}\n"
      "timeline: [{at: 6s, crash: servers, for: 5s}]\nrequire: [a register was read]\n";
  EXPECT_TRUE(ends(sim(quiet + "until: 11s\n", "--seeds 2"), 4,
                   "required, and never reached in 2 runs: a register was read (only after `until`"));
  EXPECT_TRUE(ends(sim(quiet + "until: 25s\n", "--seeds 2"), 0, "a: 2 held, 0 fell;"));
}

TEST(Unplaced, AWorkloadThatPlacesNothingProvesNothing) {
  const auto run_with = [](const std::string& workload) {
    const auto scenario =
        read_scenario("test.yaml", "cluster: {servers: 1, clients: 2}\nuntil: 3m\nworkload: " + workload);
    EXPECT_TRUE(scenario.has_value()) << scenario.error();
    return run_once(*scenario, {});
  };
  EXPECT_TRUE(run_with("{from: 10m}").unproven());
  EXPECT_FALSE(run_with("{steps: 10}").unproven());
  EXPECT_FALSE(run_with("{steps: 0}").unproven());
}

}  // namespace
}  // namespace simulator
