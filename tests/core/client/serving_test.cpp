// What a client reports about serving, and how it withdraws services before it signals a task.
#include "core/model/serving.hpp"

#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

class ClientServing : public testing::Test {
 protected:
  using enum model::Serving;

  ClientServing() {
    model::Service& web = group().services.emplace_back();
    web.name = "web";
    web.port_label = "8080";
    web.provider = "nomad";
    web.only_serving = true;
    model::ServiceCheck& check = web.checks.emplace_back();
    check.name = "alive";
    check.type = "http";
    check.path = "/health";
    check.interval = check.timeout = 1s;
    rig.run(1s);
  }
  model::TaskGroup& group() { return job.task_groups[0]; }
  void start() {
    rig.place(id, job);
    rig.run(15s);
    ASSERT_EQ(status(), serving);
  }
  void answer(std::uint16_t http_status, Duration time) {
    rig.http_answers_["/health"] = http_status;
    rig.run(time);
  }
  model::Serving status() const { return model::serving_if_reachable(rig.told(id)); }
  bool is_listed() const { return !rig.told(id).services.empty(); }
  std::size_t runs() const { return rig.processes_.at({id, "t"}).size(); }
  std::size_t reports() const { return rig.calls<wire::rpc::AllocsUpdate>().size(); }
  void restart_task(const std::string& task = "t") { rig.tell(client::TasksTold{.alloc_id = id, .task = task}); }
  /// Expects reports since forget_history(), and that all or none of them list the service.
  void expect_reports_listing(bool listed) const {
    EXPECT_GT(reports(), 0U);
    for (const auto& [at, update] : rig.calls<wire::rpc::AllocsUpdate>()) {
      EXPECT_EQ(update.allocs.at(0).unhealthy_checks.empty(), listed);
      EXPECT_NE(update.allocs.at(0).services.empty(), listed);
    }
  }
  void restart_agent() {
    rig.crash();
    rig.forget_history();
    rig.boot();
    rig.run(20s);
  }

  const std::string id = "11111111-aaaa-bbbb-cccc-000000000001";
  model::Job job = Rig::job_of({Rig::task("t")});
  Rig rig;
};

TEST_F(ClientServing, ChecksArePendingUntilTheyPass) {
  rig.place(id, job);
  answer(503, 20s);
  EXPECT_EQ(status(), checks_pending);
  expect_reports_listing(false);
  answer(200, 1300ms);
  EXPECT_EQ(status(), serving);
  EXPECT_TRUE(is_listed());
}

TEST_F(ClientServing, FailureAndFirstRecoveryAreReportedAtOnce) {
  group().services[0].checks[0].on_update = "ignore";
  start();
  answer(503, 1300ms);
  EXPECT_EQ(rig.told(id).unhealthy_checks, (std::vector<model::UnhealthyCheck>{{"web", "alive", false, true}}));
  EXPECT_FALSE(is_listed());
  EXPECT_EQ(status(), serving);
  answer(200, 1300ms);
  EXPECT_TRUE(is_listed());
}

TEST_F(ClientServing, FlappingCheckStaysFailingUntilItIsStable) {
  start();
  rig.forget_history();
  for (int flap = 0; flap < 12; ++flap) {
    answer(503, 2s);
    answer(200, 30s);
  }
  EXPECT_EQ(reports(), 13U);  // none after the fifth failure's recovery
  EXPECT_TRUE(rig.told(id).services.at(0).last_resort);
  EXPECT_FALSE(model::fails_steadily(rig.told(id)));
  EXPECT_EQ(status(), checks_failing);
  rig.run(22s);
  EXPECT_EQ(status(), serving);
  rig.run(10min);
  answer(503, 2s);
  answer(200, 2s);
  EXPECT_EQ(status(), serving);
}

TEST_F(ClientServing, FlappingCheckThatKeepsFailingIsUnlisted) {
  start();
  for (int flap = 0; flap < 2; ++flap) {
    answer(503, 2s);
    answer(200, 2s);
  }
  answer(503, 3s);
  EXPECT_TRUE(is_listed());
  rig.run(5s);
  EXPECT_FALSE(is_listed());
}

TEST_F(ClientServing, ARoleCheckIsNeverHeld) {
  group().services[0].checks[0].on_update = "ignore";
  start();
  for (int swap = 0; swap < 6; ++swap) {
    answer(503, 2s);
    EXPECT_FALSE(is_listed());
    answer(200, 2s);
    EXPECT_TRUE(is_listed());
  }
}

TEST_F(ClientServing, ThresholdsCountResultsInARow) {
  group().services[0].checks[0].failures_before_critical = 4;
  group().services[0].checks[0].success_before_passing = 3;
  start();
  for (int flap = 0; flap < 3; ++flap) {
    answer(503, 2500ms);
    EXPECT_EQ(status(), serving);
    answer(200, 1500ms);
  }
  answer(503, 5s);
  answer(200, 1900ms);
  EXPECT_EQ(status(), checks_failing);
  rig.run(2s);
  EXPECT_EQ(status(), serving);
}

TEST_F(ClientServing, EachServiceIsListedByItsOwnChecks) {
  group().services.resize(3, model::Service(group().services[0]));
  group().services[1].name = "other";
  group().services[1].checks.clear();
  group().services[2].port_label = "8081";
  group().services[2].checks.clear();
  start();
  answer(503, 2s);
  ASSERT_EQ(rig.told(id).services.size(), 2U);
  EXPECT_EQ(rig.told(id).services[1].port, 8081);
}

TEST_F(ClientServing, HealthyVerdictEndsTheHold) {
  rig.place(id, job);
  for (const Duration time : {2s, 2s, 8s}) {
    answer(200, time);
    answer(503, 2s);
  }
  answer(200, 11400ms);
  EXPECT_EQ(rig.told(id).deployment_status.value().healthy, true);
  EXPECT_EQ(status(), serving);
}

TEST_F(ClientServing, AgentRestartChangesNoVerdict) {
  start();
  restart_agent();
  expect_reports_listing(true);
  answer(503, 2s);
  restart_agent();
  expect_reports_listing(false);
  EXPECT_EQ(status(), checks_failing);
}

TEST_F(ClientServing, AgentRestartKeepsTheVerdictAfterAnotherTaskHasRestarted) {
  group().tasks[0].services = std::exchange(group().services, {});
  group().tasks.push_back(Rig::task("other"));
  start();
  restart_task("other");
  rig.run(2s);
  restart_agent();
  expect_reports_listing(true);
}

TEST_F(ClientServing, TaskRestartMakesChecksPending) {
  start();
  rig.forget_history();
  restart_task();
  answer(503, 5s);
  EXPECT_EQ(runs(), 2U);
  EXPECT_EQ(status(), checks_pending);
  expect_reports_listing(false);
}

TEST_F(ClientServing, CheckAddedInPlaceKeepsTheInstanceListed) {
  const auto checks = std::exchange(group().services[0].checks, {});
  start();
  rig.forget_history();
  group().services[0].checks = checks;
  rig.place(id, job);
  rig.run(5s);
  expect_reports_listing(true);
  answer(503, 2s);
  EXPECT_EQ(status(), checks_failing);
}

TEST_F(ClientServing, ReportIsRepeatedOnceTheServersAreUpgraded) {
  rig.stores_health_ = false;
  start();
  answer(503, 2s);
  rig.forget_history();
  rig.run(40s);
  EXPECT_EQ(reports(), 0U);
  rig.stores_health_ = true;
  rig.run(40s);
  EXPECT_EQ(status(), checks_failing);
  EXPECT_EQ(reports(), 1U);
}

TEST_F(ClientServing, RecoveryIsReportedAfterAFailedCallThatWasApplied) {
  start();
  rig.loses_report_replies_ = true;
  answer(503, 2s);
  ASSERT_EQ(status(), checks_failing);
  answer(200, 2s);
  rig.loses_report_replies_ = false;
  rig.run(15s);
  EXPECT_EQ(status(), serving);
}

TEST_F(ClientServing, RestartWaitsForTheServersAndThenForTheGroupsDelay) {
  group().services[0].checks.clear();
  group().shutdown_delay = 3s;
  start();
  restart_task();
  rig.run(199ms);
  ASSERT_TRUE(is_listed());
  rig.run(3s);
  EXPECT_FALSE(is_listed());
  EXPECT_EQ(status(), tasks_not_running);
  EXPECT_EQ(runs(), 1U);
  rig.run(500ms);
  EXPECT_EQ(runs(), 2U);
  EXPECT_TRUE(is_listed());
}

TEST_F(ClientServing, RestartOfATaskWithARollingTemplateWaitsForTheGroupsDelay) {
  group().services[0].only_serving = false;
  group().shutdown_delay = 3s;
  group().tasks[0].templates.push_back(
      {.dest_path = "local/a", .embedded_tmpl = "a", .change_mode = "restart", .perms = "0644", .max_parallel = 1});
  start();
  restart_task();
  rig.run(3s);
  EXPECT_EQ(runs(), 1U);
  rig.run(1s);
  EXPECT_EQ(runs(), 2U);
}

TEST_F(ClientServing, RestartWaitsAtMostFiveSecondsForTheServers) {
  start();
  rig.server_silent_ = true;
  restart_task();
  rig.run(4900ms);
  EXPECT_EQ(runs(), 1U);
  rig.run(200ms);
  EXPECT_EQ(runs(), 2U);
}

TEST_F(ClientServing, StopByTheServersNeedsNoConfirmation) {
  start();
  rig.stop(id);
  rig.run(10ms);
  EXPECT_EQ(rig.running(id), 0);
}

}  // namespace
}  // namespace tests
