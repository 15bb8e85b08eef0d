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

}  // namespace
}  // namespace simulator
