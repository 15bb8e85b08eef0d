// What a client does for checks of Consul's: scripts that it runs, and tasks that start again.
#include <gtest/gtest.h>

#include "core/client/services/restarts.hpp"
#include "core/client/services/script_checks.hpp"

namespace tests {
namespace {

using namespace core;
using client::Restarts;
using client::ScriptChecks;

struct Clock {
  Now now{{1'000'000'000}, {}};
  void pass(Duration time) { now.instant += time; }
};

TEST(ConsulRestarts, FollowWhenACheckHasFailedForSoManyIntervals) {
  Clock clock;
  Restarts restarts;
  const Restarts::Rule rule{"c", "alive", "web", 10s, 5s, 3, false};
  restarts.set(clock.now, "alloc", {rule});
  const std::map<std::string, consul::CheckResult> bad{{"c", {"critical", ""}}}, well{{"c", {"passing", ""}}};
  EXPECT_TRUE(restarts.look(clock.now, bad).empty());  // grace
  clock.pass(5s);
  EXPECT_TRUE(restarts.look(clock.now, bad).empty());
  clock.pass(15s);
  EXPECT_TRUE(restarts.look(clock.now, well).empty());  // it begins anew
  EXPECT_TRUE(restarts.look(clock.now, bad).empty());
  clock.pass(20s);
  const auto wanted = restarts.look(clock.now, bad);
  ASSERT_EQ(wanted.size(), 1U);
  EXPECT_EQ(wanted[0].task, "web");
  EXPECT_TRUE(restarts.look(clock.now, bad).empty());  // once for a run
  restarts.set(clock.now, "alloc", {});
  restarts.set(clock.now, "alloc", {rule});
  clock.pass(5s);
  restarts.look(clock.now, bad);
  clock.pass(20s);
  EXPECT_EQ(restarts.look(clock.now, bad).size(), 1U);
}

TEST(ConsulRestarts, MayOverlookWarnings) {
  Clock clock;
  Restarts restarts;
  const std::map<std::string, consul::CheckResult> warning{{"a", {"warning", ""}}, {"b", {"warning", ""}}};
  restarts.set(clock.now, "alloc", {{"a", "a", "", 10s, {}, 1, true}, {"b", "b", "", 10s, {}, 1, false}});
  const auto wanted = restarts.look(clock.now, warning);
  ASSERT_EQ(wanted.size(), 1U);
  EXPECT_EQ(wanted[0].check_name, "b");
}

TEST(ScriptChecks, RunOneAtATimeAndReport) {
  Clock clock;
  consul::Connection connection({}, consul::Asker::client);
  ScriptChecks scripts;
  world::RunProgram program;
  program.argv = {"/bin/check"};
  scripts.set(clock.now, "alloc", {{"c", "s", program, 10s}});
  const auto due = scripts.take_due(clock.now);
  ASSERT_EQ(due.size(), 1U);
  clock.pass(1min);
  EXPECT_TRUE(scripts.take_due(clock.now).empty());  // it runs still
  world::Effects effects;
  scripts.ran(clock.now, {.token = due[0].token, .exit_code = 1, .output = "so so"}, connection, effects);
  ASSERT_EQ(effects.size(), 1U);
  const auto& report = std::get<world::CallHttp>(effects[0]);
  EXPECT_TRUE(report.url.ends_with("/v1/agent/check/update/c"));
  EXPECT_EQ(report.body, R"({"Status":"warning","Output":"so so"})");
  EXPECT_EQ(scripts.deadline(), clock.now.instant + 10s);
  scripts.report_again({"other"}, connection, effects);
  EXPECT_EQ(effects.size(), 1U);
  scripts.report_again({"s"}, connection, effects);
  EXPECT_EQ(effects.size(), 2U);
  // The task has ended: what still comes of its script is nobody's.
  scripts.set(clock.now, "alloc", {});
  EXPECT_EQ(scripts.deadline(), Instant::never());
  scripts.ran(clock.now, {.token = due[0].token}, connection, effects);
  EXPECT_EQ(effects.size(), 2U);
}

}  // namespace
}  // namespace tests
