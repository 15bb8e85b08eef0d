// The proof of a cause: its chain, its limits, luck, and failures without a fault.
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "simulator/search/case.hpp"
#include "tests/simulator/cause/check_proof.hpp"
#include "tests/simulator/program.hpp"

namespace simulator::search {
namespace {

using Result = report::Proof::Result;

Scenario scenario_of(const std::string& text) { return read_scenario(scenario_path("proved"), text).value(); }

const char* const lost_job = R"(cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 2}
  - {at: 12s, restart: 1 random follower}
  - {at: 20s, power_loss: clients, for: 40s}
until: 1m
expect:
  - {never: allocation lost}
  - {count_of: agent ended, is: 3}
)";

TEST(Proof, TellsTheChainWithoutWhatHappensAnyway) {
  const Scenario scenario = scenario_of(lost_job);
  const report::Proof proof = prove_cause(scenario, {}, {});
  ASSERT_NO_FATAL_FAILURE(check_proof(scenario, {}, proof));
  EXPECT_EQ(operations_of(proof.causes[0].steps), (Operations{{0, 0}, {2, 0}}));
  EXPECT_TRUE(proof.omits_expectations) << "the count fails in every trial that lacks a fault";
  const std::string text = report::proof_text(proof);
  const std::size_t chain = text.find("In the trial with only the cause:");
  EXPECT_LT(text.find("client-1 and client-2 lose power", chain), text.find(" is down", chain)) << text;
  EXPECT_LT(text.find(" is down", chain), text.find("EXPECT fails", chain)) << text;
  EXPECT_FALSE(text.contains("restart")) << text;
}

TEST(Proof, NamesEachCauseThatIsEnough) {
  const Scenario scenario = scenario_of(R"(cluster: {servers: 1, clients: 3}
timeline:
  - {at: 10s, power_loss: client-1}
  - {at: 11s, restart: client-3}
  - {at: 12s, power_loss: client-2}
until: 1m
expect: [{never: node down}]
)");
  const report::Proof proof = prove_cause(scenario, {}, {});
  ASSERT_NO_FATAL_FAILURE(check_proof(scenario, {}, proof));
  ASSERT_EQ(proof.causes.size(), 2U) << report::proof_text(proof);
  Operations named = operations_of(proof.causes[0].steps);
  named.merge(operations_of(proof.causes[1].steps));
  EXPECT_EQ(named, (Operations{{0, 0}, {2, 0}}));
}

TEST(Proof, DoesNotBlameACommandForAValueThatATrialLacks) {
  const Scenario scenario = scenario_of(R"(cluster: {servers: 1, clients: 1}
timeline:
  - {at: 10s, operator: node status -quiet, keep: id}
  - {at: 12s, power_loss: client-1, for: 60s}
  - {at: 50s, operator: "node status -filter 'Status == \"ready\"' -verbose", says: "${id}"}
until: 80s
)");
  const report::Proof proof = prove_cause(scenario, {}, {});
  ASSERT_NO_FATAL_FAILURE(check_proof(scenario, {}, proof));
  EXPECT_TRUE(operations_of(proof.causes[0].steps).contains({1, 0})) << report::proof_text(proof);
}

TEST(Proof, BlamesNoFaultForWhatFailsWithoutIt) {
  const Scenario scenario = scenario_of(R"(cluster: {servers: 3}
timeline: [{at: 10s, crash: leader, for: 2s}]
until: 20s
settle: 5s
expect: [{at_the_end: leaders = 2}]
)");
  const report::Proof proof = prove_cause(scenario, {}, {});
  EXPECT_EQ(proof.result, Result::no_fault);
  EXPECT_TRUE(proof.causes.empty());
}

// About half of the elections are too slow. The harmless restarts shift the draws that decide which.
TEST(Proof, ATrialThatHoldsByLuckMakesNoBystanderACause) {
  const Scenario scenario = scenario_of(R"(cluster: {servers: 3}
network: {latency: 1ms..200ms, loss: 10%}
timeline:
  - {at: 20s, crash: leader}
  - {every: 1s..2s, from: 6s, to: 12s, restart: 1 random follower}
until: 30s
expect: [{eventually: leaders >= 1, from: 20100ms, within: 1400ms}]
)");
  const Operations crash{{0, 0}};
  int lucky = 0;
  int exact = 0;
  for (std::uint64_t seed = 1; lucky < 6; ++seed) {
    ASSERT_LT(seed, 500U);
    if (run_once(scenario, {.seed = seed}).verdict != Verdict::fell) continue;
    if (run_once(scenario, {.seed = seed, .only = &crash}).verdict != Verdict::held) continue;
    ++lucky;
    const report::Proof proof = prove_cause(scenario, {.seed = seed}, {});
    ASSERT_NO_FATAL_FAILURE(check_proof(scenario, {.seed = seed}, proof));
    exact += operations_of(proof.causes[0].steps) == crash ? 1 : 0;
  }
  EXPECT_GE(exact, 3) << "in their own timing, all of these runs need a restart to fail";
}

TEST(Proof, ClaimsNothingAtAnyLimitThatItHasNotTried) {
  const Scenario scenario = scenario_of(lost_job);
  const std::uint64_t needed = prove_cause(scenario, {}, {}).trials;
  for (std::uint64_t runs = 1; runs < needed; runs += 3) {
    const report::Proof proof = prove_cause(scenario, {}, {.max_runs = runs});
    EXPECT_EQ(proof.result, Result::incomplete);
    EXPECT_EQ(proof.trials, runs);
    EXPECT_TRUE(report::proof_text(proof).contains("raise it with --cause-runs"));
  }
  EXPECT_EQ(prove_cause(scenario, {}, {.max_runs = needed}).result, Result::proved);
}

TEST(Proof, OtherTimingsKeepTheFaults) {
  const Scenario scenario = scenario_of(R"(cluster: {servers: 1, clients: 5}
timeline: [{every: 1s..3s, from: 5s, restart: 1 random client}]
until: 20s
)");
  RunLog own;
  RunLog other;
  EXPECT_NE(run_once(scenario, {.log = &own}).trace_hash,
            run_once(scenario, {.other_timing = OtherTiming{1}, .log = &other}).trace_hash);
  ASSERT_EQ(own.steps.size(), other.steps.size());
  for (std::size_t i = 0; i < own.steps.size(); ++i) {
    EXPECT_EQ(own.steps[i].at, other.steps[i].at);
    EXPECT_EQ(own.story[own.steps[i].line.value()].text, other.story[other.steps[i].line.value()].text);
  }
}

TEST(Sweep, GivesTheSameRunWithAndWithoutForks) {
  const Subject subject(scenario_of(lost_job));
  const Case whole = case_of(subject.run({.record = true}));
  RunOptions options = options_for(whole);
  options.record = true;
  const auto loses = [](const RunResult& one) {
    return !one.violations.empty() && one.violations[0].expectation == 0U;
  };
  using Part = Sweep::Part;
  std::size_t numbers = 0;
  for (const auto& [name, values] : whole.choices) numbers += values.size() - std::ranges::count(values, 0U);
  for (const auto& [part, parts] : {std::pair(Part::stream, whole.choices.size()), {Part::number, numbers}}) {
    const std::size_t chunk = parts / 8;
    TrialBudget with;
    TrialBudget without;
    const auto forked = run_sweep(subject, options, {part, parts, chunk, {}, loses, true}, with);
    const auto repeated = run_sweep(subject, options, {part, parts, chunk, {}, loses, false}, without);
    ASSERT_TRUE(forked && repeated);
    EXPECT_EQ(case_of(*forked), case_of(*repeated));
    EXPECT_EQ(with.runs, without.runs);
    EXPECT_EQ(subject.run(options_for(case_of(*forked))).trace_hash, forked->trace_hash);
  }
}

TEST(Proof, IsInEveryReport) {
  const std::string run = fmt::format(
      R"(printf '%s\n' 'cluster: {{servers: 1, clients: 1}}' 'timeline: [{{at: 10s, power_loss: client-1}}]' )"
      R"('until: 1m' 'expect: [{{never: node down}}]' >a.yaml; {} )",
      tests::nomad_sim());
  const std::string limits = " --shrink-time 0 --cause-runs 100";
  const std::string files = limits + " --json a.json --junit a.xml --html a.html >/dev/null; cat ";
  for (const std::string& arguments :
       {"a.yaml --quiet" + limits, "a.yaml --seeds 3" + limits, "hunt a.yaml --seed 1 --stop-at-first" + limits,
        "a.yaml" + files + "a.xml", "a.yaml --seeds 3" + files + "a.json", "a.yaml --seeds 3" + files + "a.html",
        fmt::format("a.yaml --shrink-time 0 >/dev/null; {} replay *.replay --cause-runs 100", tests::nomad_sim())}) {
    const std::string text = run_program(run + arguments).text;
    for (const char* part : {"This alone makes EXPECT fail", "client-1 loses power", "client-1 is down", " --at "})
      EXPECT_TRUE(text.contains(part)) << arguments << ": " << part << "\n" << text.substr(0, 3000);
  }
}

}  // namespace
}  // namespace simulator::search
