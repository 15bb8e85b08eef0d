// Tests Consul script checks, which the client runs itself.
#include <gtest/gtest.h>

#include "core/client/services/script_checks.hpp"

namespace tests {
namespace {

using namespace core;
using client::ScriptChecks;

struct Clock {
  Now now{{1'000'000'000}, {}};
  void pass(Duration time) { now.instant += time; }
};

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
  EXPECT_TRUE(scripts.take_due(clock.now).empty());  // the script is still running
  world::Effects effects;
  EXPECT_EQ(scripts.ran(clock.now, {.token = due[0].token, .exit_code = 1, .output = "so so"}), "c");
  EXPECT_EQ(scripts.status_of("c"), client::CheckStatus::warning);
  scripts.report("c", connection, effects);
  ASSERT_EQ(effects.size(), 1U);
  const auto& report = core::base::get<world::CallHttp>(effects[0]);
  EXPECT_TRUE(report.url.ends_with("/v1/agent/check/update/c"));
  EXPECT_EQ(report.body, R"({"Status":"warning","Output":"so so"})");
  EXPECT_EQ(scripts.deadline(), clock.now.instant + 10s);
  scripts.report_again({"other"}, connection, effects);
  EXPECT_EQ(effects.size(), 1U);
  scripts.report_again({"s"}, connection, effects);
  EXPECT_EQ(effects.size(), 2U);
  // The task has exited, so a late result of its script is ignored.
  scripts.set(clock.now, "alloc", {});
  EXPECT_EQ(scripts.deadline(), Instant::never());
  EXPECT_FALSE(scripts.ran(clock.now, {.token = due[0].token}));
}

}  // namespace
}  // namespace tests
