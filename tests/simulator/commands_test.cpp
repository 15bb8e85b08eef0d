// Tests the COMMAND rule: a healthy cluster must execute operator commands, or the run fails and reports the response.
#include <gtest/gtest.h>

#include "tests/simulator/told.hpp"
#include "tests/support/paths.hpp"

namespace simulator {
namespace {

const std::string healthy = "cluster: {servers: 3, clients: 2}\nuntil: 30s\nsettle: 3m\n";
const std::string refused_command = "operator raft remove-peer -peer-address=10.0.0.9:4647";

std::string fallen_by(const std::string& timeline) { return told(healthy + "timeline:\n" + timeline).fallen(); }

TEST(Commands, OneThatFailsInAHealthyClusterFailsTheRun) {
  const std::string fell = fallen_by("  - {at: 20s, operator: " + refused_command + "}\n");
  EXPECT_TRUE(fell.starts_with("COMMAND: ")) << fell;
  EXPECT_NE(fell.find("nomad " + refused_command + ": exit code 1 ("), std::string::npos) << fell;
}

TEST(Commands, OneThatMayFailOrIsToFailHolds) {
  EXPECT_EQ(fallen_by("  - {at: 20s, operator: " + refused_command + ", may_fail: true}\n"), "");
  EXPECT_EQ(fallen_by("  - {at: 20s, operator: " + refused_command + ", exit: 1}\n"), "");
}

TEST(Commands, OneThatSucceedsHolds) { EXPECT_EQ(fallen_by("  - {at: 20s, operator: node status}\n"), ""); }

TEST(Commands, FaultsInItsWayExcuseIt) {
  const std::string nobody_leads =
      "  - {at: 15s, crash: server-1, for: 20s}\n"
      "  - {at: 15s, crash: server-2, for: 20s}\n";
  EXPECT_EQ(fallen_by(nobody_leads + "  - {at: 20s, operator: " + refused_command + ", 'on': server-3}\n"), "");
}

TEST(Commands, FaultsElsewhereDoNot) {
  const std::string fell =
      fallen_by("  - {at: 15s, crash: client-1, for: 10s}\n  - {at: 18s, operator: " + refused_command + "}\n");
  EXPECT_TRUE(fell.starts_with("COMMAND: ")) << fell;
}

TEST(Commands, OneOnAClientIsJudgedToo) {
  for (const std::string client : {"client-1", "client-2"}) {
    const std::string step = "  - {at: 28s, operator: " + refused_command + ", 'on': " + client + "}\n";
    EXPECT_TRUE(fallen_by(step).starts_with("COMMAND: ")) << client;
    EXPECT_EQ(fallen_by("  - {at: 22s, partition: " + client + " | rest, for: 4s}\n" + step), "") << client;
  }
}

// The command starts at the last moment, and fails after the faults have ended.
TEST(Commands, TheRunWaitsForTheLast) {
  const std::string fell = fallen_by("  - {at: 30s, operator: " + refused_command + "}\n");
  EXPECT_TRUE(fell.starts_with("COMMAND: ")) << fell;
}

TEST(Commands, WhatMayFailIsNotToldWhatToExitWith) {
  const auto read = read_scenario(tests::source_dir() + "/scenarios/test.yaml",
                                  healthy + "timeline: [{at: 5s, operator: node status, exit: 0, may_fail: true}]\n");
  ASSERT_FALSE(read);
  EXPECT_NE(read.error().find("found both may_fail and exit, expected only one of them"), std::string::npos)
      << read.error();
}

const std::string one_server = "cluster: {servers: 1}\nuntil: 20s\ntimeline:\n";
const std::string with_variable = one_server + "  - {at: 8s, operator: var put app word=one}\n";

TEST(Commands, EveryTextAndPatternIsChecked) {
  const auto failure = [](const std::string& keys) {
    return told(with_variable + "  - {at: 9s, operator: var get -item word app, " + keys + "}\n").fallen();
  };
  EXPECT_EQ(failure("says: [one, ne], omits: [two, three], matches: ['^o', 'n.']"), "");
  EXPECT_TRUE(failure("says: [one, two]").contains("the command did not print \"two\""));
  EXPECT_TRUE(failure("omits: [two, one]").contains("the command printed \"one\""));
  EXPECT_TRUE(failure("matches: ['^o', '^n']").contains("the command printed nothing that matches \"^n\""));
}

TEST(Commands, OutputThatFailsACheckIsShown) {
  EXPECT_TRUE(told(with_variable + "  - {at: 9s, operator: var get -item word app, says: two}\n").tells("  | one"));
}

TEST(Commands, LaterCommandsUseKeptOutput) {
  const Told run = told(with_variable + R"(
  - {at: 9s, operator: var get -item word app, keep: whole}
  - {at: 9s, operator: var get -item word app, matches: [one, 'o(.+)e'], keep: group}
  - {at: 10s, operator: "operator api -X PUT /v1/var/${whole}", input: '{"Items": {"word": "<${group}>"}}'}
  - {at: 11s, operator: var get -item word one, says: ["<n>", "<${group}>"], matches: "^<${group}>"}
)");
  EXPECT_EQ(run.fallen(), "");
}

TEST(Commands, AMistypedNameIsRefused) {
  const auto scenario = read_scenario("typo.yaml", with_variable + R"(
  - {at: 9s, operator: var get -item word app, keep: word}
  - {at: 10s, operator: var get -item word app, omits: "${wrod}"}
)");
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  EXPECT_TRUE(run_once(*scenario, {.seed = 1}).error.contains("${wrod} has no value"));
}

TEST(Commands, ForEndsAStream) {
  const Told run = told(with_variable + R"(
  - {at: 9s, for: 3s, operator: "operator api /v1/event/stream?topic=Variable", says: early, omits: late}
  - {at: 10s, operator: var put early word=two}
  - {at: 13s, operator: var put late word=three}
)");
  EXPECT_EQ(run.fallen(), "");
  EXPECT_TRUE(run.tells("topic=Variable: exit code 0")) << run.story;
}

TEST(Commands, AReloadChangesSettingsWithoutARestart) {
  const Told run = told(one_server + R"(
  - {at: 8s, reload: server-1, config: {num_schedulers: 7}}
  - {at: 9s, operator: operator api /v1/agent/schedulers/config, says: '"num_schedulers":7'}
expect:
  - {logs: configuration reloaded}
  - {count_of: agent ended, is: 0}
)");
  EXPECT_EQ(run.fallen(), "");
}

TEST(Commands, AnInvalidPatternIsRefused) {
  const auto read = read_scenario(tests::source_dir() + "/scenarios/test.yaml",
                                  healthy + "timeline: [{at: 5s, operator: node status, matches: '('}]\n");
  ASSERT_FALSE(read);
  EXPECT_TRUE(read.error().contains("expected a regular expression")) << read.error();
}

}  // namespace
}  // namespace simulator
