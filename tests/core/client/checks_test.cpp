// Tests service checks: scheduling, results and task restarts.
#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "core/client/services/checks.hpp"
#include "core/client/services/health.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;
using core::client::Check;
using core::client::Checks;
using core::client::CheckStatus;
using core::client::WatchedCheck;
using Lines = std::vector<std::string>;

const std::string checked = "11111111-aaaa-bbbb-cccc-000000000001";

Check tcp_check(const std::string& id, Duration interval = 10s, Duration timeout = 2s) {
  return {.stub = {.id = id, .mode = "healthiness", .status = "pending", .check = id},
          .question = world::ConnectTcp{.address = "127.0.0.1:80"},
          .interval = interval,
          .timeout = timeout};
}

/// Runs checks on a fake clock. Requests are recorded, and the test responds to them.
struct Bench {
  Now now{{1'000'000'000}, {1'700'000'000'000'000'000}};
  Rng rng{7};
  world::Effects out;
  std::vector<client::Call> to_servers;
  client::Effects effects{out, to_servers};
  client::Calls calls;
  Checks checks{calls};

  client::Turn turn() { return {now, rng, effects}; }
  void set(std::vector<Check> all, const std::string& alloc = "a") {
    auto at = turn();
    checks.set(at, alloc, std::move(all));
    calls.flush(at);
  }
  void pass(Duration time) {
    now.instant += time;
    now.wall.unix_ns += time.count();
  }
  /// Advances to the next deadline and returns the requests made.
  std::vector<world::ConnectTcp> next() {
    pass(std::max(Duration{}, checks.deadline() - now.instant));
    out.clear();
    auto at = turn();
    checks.wake(at);
    std::vector<world::ConnectTcp> asked;
    for (const world::Effect& effect : out)
      if (const auto* connect = core::base::get_if<world::ConnectTcp>(&effect)) asked.push_back(*connect);
    return asked;
  }
  void answer(const world::ConnectTcp& question, const std::string& error = "") {
    auto at = turn();
    EXPECT_TRUE(client::deliver(at, calls, world::TcpConnected{question.token, error}));
  }
};

TEST(Checks, AreAskedAnIntervalAfterTheirAnswer) {
  Bench bench;
  const Instant begun = bench.now.instant;
  bench.set({tcp_check("one")});
  EXPECT_EQ(bench.checks.results("a")[0]->status, "pending");
  const auto first = bench.next();
  ASSERT_EQ(first.size(), 1U);
  EXPECT_EQ(first[0].timeout, 2s);
  EXPECT_GE(bench.now.instant - begun, 2500ms);
  EXPECT_LE(bench.now.instant - begun, 7520ms);
  EXPECT_EQ(bench.checks.deadline(), Instant::never());  // the check is in flight
  bench.pass(1s);
  bench.answer(first[0]);
  EXPECT_EQ(bench.checks.results("a")[0]->status, "success");
  EXPECT_EQ(bench.checks.results("a")[0]->output, "nomad: tcp ok");
  const Instant answered = bench.now.instant;
  EXPECT_EQ(bench.next().size(), 1U);
  EXPECT_GE(bench.now.instant - answered, 10s);
  EXPECT_LE(bench.now.instant - answered, 10020ms);
}

TEST(Checks, ThatBeginTogetherAreSpread) {
  Bench bench;
  std::vector<Check> all;
  for (int i = 0; i < 1000; ++i) all.push_back(tcp_check("check-" + std::to_string(i)));
  bench.set(std::move(all));
  std::size_t asked = 0;
  std::size_t maximum = 0;
  while (asked < 1000) {
    const auto questions = bench.next();
    asked += questions.size();
    maximum = std::max(maximum, questions.size());
    for (const auto& question : questions) bench.answer(question);
  }
  EXPECT_LE(maximum, 20U);
}

TEST(Checks, ThatHangHoldUpNoOthers) {
  Bench bench;
  std::vector<Check> hanging;
  for (int i = 0; i < 1000; ++i) hanging.push_back(tcp_check("hangs-" + std::to_string(i), 1s, 2s));
  bench.set(std::move(hanging), "hangs");
  std::multimap<Instant, world::ConnectTcp> open;
  // Advances time. Each hanging check fails when its timeout expires.
  const auto go_on = [&](Duration time, bool well) {
    std::size_t answered_well = 0;
    const Instant end = bench.now.instant + time;
    while (bench.now.instant < end) {
      if (!open.empty() && open.begin()->first <= bench.checks.deadline()) {
        bench.pass(std::max(Duration{}, open.begin()->first - bench.now.instant));
        bench.answer(open.begin()->second, "dial tcp 127.0.0.1:80: i/o timeout");
        open.erase(open.begin());
        continue;
      }
      for (const auto& question : bench.next()) {
        if (well && question.address == "127.0.0.1:81") {
          bench.answer(question);
          ++answered_well;
        } else {
          open.emplace(bench.now.instant + question.timeout, question);
        }
      }
      EXPECT_LE(open.size(), Checks::max_under_way + Checks::max_silent_under_way);
    }
    return answered_well;
  };
  go_on(20s, false);
  Check healthy = tcp_check("healthy", 1s, 2s);
  healthy.question = world::ConnectTcp{.address = "127.0.0.1:81"};
  bench.set({healthy}, "well");
  EXPECT_GE(go_on(20s, true), 18U);
}

TEST(Checks, OfAnAllocationThatIsToEndAreGivenUp) {
  Bench bench;
  bench.set({tcp_check("one"), tcp_check("two")});
  const auto asked = bench.next();
  ASSERT_FALSE(asked.empty());
  bench.out.clear();
  bench.set({});
  EXPECT_TRUE(core::base::holds_alternative<world::EndWork>(bench.out.at(0)));
  EXPECT_FALSE(bench.checks.has("a"));
  EXPECT_EQ(bench.checks.deadline(), Instant::never());
  auto at = bench.turn();
  EXPECT_FALSE(client::deliver(at, bench.calls, world::TcpConnected{asked[0].token, ""}));
}

TEST(Checks, CanBeAskedEarlier) {
  Bench bench;
  bench.set({tcp_check("one")});
  bench.answer(bench.next().at(0), "refused");
  const Instant asked_at = bench.now.instant;
  bench.checks.ask_by("a", "one", asked_at + 1min);
  EXPECT_EQ(bench.checks.deadline(), asked_at + 10s);
  bench.checks.ask_by("a", "one", asked_at + 2s);
  EXPECT_EQ(bench.checks.deadline(), asked_at + 2s);
  const auto outcomes = bench.checks.take_outcomes();
  ASSERT_EQ(outcomes.size(), 1U);
  EXPECT_EQ(outcomes[0].status, CheckStatus::critical);
  EXPECT_EQ(outcomes[0].asked_at, asked_at);
}

TEST(Checks, ForgetTheirResultWhenTheyAskElsewhere) {
  Bench bench;
  Check check = tcp_check("one");
  bench.set({check});
  bench.answer(bench.next().at(0));
  bench.set({check});
  EXPECT_EQ(bench.checks.results("a")[0]->status, "success");
  check.question = world::ConnectTcp{.address = "127.0.0.1:81"};
  bench.set({check});
  EXPECT_EQ(bench.checks.results("a")[0]->status, "pending");
  EXPECT_EQ(bench.checks.take_outcomes().back().status, CheckStatus::unknown);
}

TEST(CheckAnswers, MeanWhatNomadTakesThemFor) {
  const world::CallHttp question{.url = "http://127.0.0.1:80/health"};
  const auto well = client::judge(question, {.status = 200, .body = "fine"});
  EXPECT_TRUE(well.success);
  EXPECT_EQ(well.output, "nomad: http ok");
  const auto accepted = client::judge(question, {.status = 202, .body = "later"});
  EXPECT_TRUE(accepted.success);
  EXPECT_EQ(accepted.output, "later");
  const auto gone = client::judge(question, {.status = 404, .body = std::string(5000, 'x')});
  EXPECT_FALSE(gone.success);
  EXPECT_EQ(gone.output.size(), 3072U);
  EXPECT_EQ(client::judge(question, {.error = "dial tcp 127.0.0.1:80: connect: connection refused"}).output,
            "nomad: Get \"http://127.0.0.1:80/health\": dial tcp 127.0.0.1:80: connect: connection refused");
  EXPECT_EQ(
      client::judge(question, {.error = "dial tcp 127.0.0.1:80: i/o timeout", .code = world::ErrorCode::timed_out})
          .output,
      "nomad: Get \"http://127.0.0.1:80/health\": context deadline exceeded");
}

TEST(CheckAnswers, AreFollowedWhereTheySendOn) {
  const world::CallHttp question{.method = "POST", .url = "http://127.0.0.1:80/a/b?c", .body = "x"};
  const auto to = [&](std::uint16_t status, const std::string& location) {
    const auto next = client::redirected(question, {.status = status, .headers = {{"location", location}}});
    return next ? next->method + " " + next->url : "";
  };
  EXPECT_EQ(to(302, "/login"), "GET http://127.0.0.1:80/login");
  EXPECT_EQ(to(302, "d"), "GET http://127.0.0.1:80/a/d");
  EXPECT_EQ(to(307, "https://127.0.0.1:443/"), "POST https://127.0.0.1:443/");
  EXPECT_EQ(to(301, "//127.0.0.1:81/x"), "GET http://127.0.0.1:81/x");
  EXPECT_EQ(to(200, "/login"), "");
  EXPECT_EQ(to(302, ""), "");
}

model::Job checked_job(std::optional<model::CheckRestart> restart) {
  model::Task task = Rig::task("t");
  model::Service service;
  service.name = "web";
  service.provider = "nomad";
  service.port_label = "8080";
  model::ServiceCheck& alive = service.checks.emplace_back();
  alive.name = "alive";
  alive.type = "http";
  alive.path = "/health";
  alive.interval = 2s;
  alive.timeout = 1s;
  alive.check_restart = restart;
  alive.on_update = "require_healthy";
  task.services = {service};
  model::Job job = Rig::job_of({task});
  job.task_groups[0].restart_policy = {.attempts = 1, .interval = 10min, .delay = 1s, .mode = "fail"};
  return job;
}

TEST(ClientChecks, RestartTheTaskAsItsPolicyAllows) {
  Rig rig;
  rig.run(1s);
  rig.http_answers_["/health"] = 500;
  rig.place(checked, checked_job(model::CheckRestart{.limit = 2, .grace = 5s}));
  rig.run(1min);
  EXPECT_EQ(rig.events(checked),
            (Lines{"Received: Task received by client", "Task Setup: Building Task Directory",
                   "Started: Task started by client", "Restart Signaled: healthcheck: check \"alive\" unhealthy",
                   "Terminated: Exit Code: 130, Signal: 2", rig.events(checked)[5], "Started: Task started by client",
                   "Restart Signaled: healthcheck: check \"alive\" unhealthy", "Terminated: Exit Code: 130, Signal: 2",
                   "Not Restarting: Exceeded allowed attempts 1 in interval 10m0s and mode is \"fail\""}));
  EXPECT_EQ(rig.told(checked).client_status, model::ClientStatus::failed);
  EXPECT_TRUE(rig.client_->check_results(checked).empty());
}

// Nomad's check IDs do not include the service. If two services both have a check named "alive", Nomad runs only one of
// them. This client runs both.
TEST(ClientChecks, OfTwoServicesMayBeNamedAlike) {
  Rig rig;
  rig.run(1s);
  model::Job job = checked_job({});
  auto& services = job.task_groups[0].tasks[0].services;
  services.push_back(services[0]);
  services[1].name = "admin";
  services[1].port_label = "8081";
  rig.place(checked, job);
  rig.run(10s);
  std::set<std::string> asked;
  for (const world::Effect& effect : rig.effects_seen_)
    if (const auto* call = core::base::get_if<world::CallHttp>(&effect)) asked.insert(call->url);
  EXPECT_EQ(asked, (std::set<std::string>{"http://127.0.0.1:8080/health", "http://127.0.0.1:8081/health"}));
  EXPECT_EQ(rig.client_->check_results(checked).size(), 2U);
}

// A failing check of a group service restarts all tasks, regardless of the service's `task` field.
TEST(ClientChecks, OfTheGroupRestartAllItsTasks) {
  Rig rig;
  rig.run(1s);
  model::Job job = checked_job(model::CheckRestart{.limit = 1, .grace = 1s});
  model::TaskGroup& group = job.task_groups[0];
  group.services = std::exchange(group.tasks[0].services, {});
  group.services[0].task_name = "t";
  group.tasks.push_back(Rig::task("other"));
  rig.http_answers_["/health"] = 500;
  rig.place(checked, job);
  rig.run(4s);
  for (const char* task : {"t", "other"}) {
    const Lines events = rig.events(checked, task);
    EXPECT_NE(std::ranges::find(events, "Restart Signaled: healthcheck: check \"alive\" unhealthy"), events.end())
        << task;
  }
}

TEST(ClientChecks, GoOnAfterTheAgentRestartedWhoeverItCanReach) {
  Rig rig;
  rig.run(1s);
  rig.place(checked, checked_job(model::CheckRestart{.limit = 2, .grace = 5s}));
  rig.run(10s);
  ASSERT_EQ(rig.client_->check_results(checked).size(), 1U);
  EXPECT_EQ(rig.client_->check_results(checked)[0].status, "success");
  rig.crash();
  rig.server_silent_ = true;
  rig.http_answers_["/health"] = 500;
  rig.boot();
  rig.run(20s);
  EXPECT_EQ(rig.processes_.at({checked, "t"}).size(), 2U);
}

TEST(ClientChecks, EndWithTheirAllocation) {
  Rig rig;
  rig.run(1s);
  model::Job job = checked_job({});
  job.task_groups[0].tasks[0].shutdown_delay = 20s;
  rig.place(checked, job);
  rig.run(5s);
  rig.stop(checked);
  rig.run(1s);
  EXPECT_EQ(rig.running(checked), 1);
  EXPECT_TRUE(rig.client_->check_results(checked).empty());
}

model::Allocation deployed(const std::string& health_check) {
  model::Allocation out;
  model::Job job = checked_job({});
  job.task_groups[0].update = {
      .max_parallel = 1, .health_check = health_check, .min_healthy_time = 10s, .healthy_deadline = 1min};
  out.id = checked;
  out.task_group = job.task_groups[0].name;
  out.job = std::make_shared<const model::Job>(std::move(job));
  out.deployment_id = "d1";
  out.task_states["t"] = {};
  return out;
}

TEST(AllocHealth, WantsTasksAndChecksWellForAWhile) {
  Now now{{1}, {1'700'000'000'000'000'000}};
  model::Allocation alloc = deployed("checks");
  client::Health health(now, *client::Health::rules_of(alloc));
  WatchedCheck check;
  const auto look = [&](Duration later) {
    now.instant += later;
    now.wall.unix_ns += later.count();
    return health.look(now, alloc, {{&check}});
  };
  EXPECT_FALSE(look(1s));
  alloc.task_states["t"].state = model::TaskRunState::running;
  alloc.task_states["t"].started_at = now.wall;
  EXPECT_FALSE(look(20s));
  check.status = CheckStatus::passing;
  EXPECT_FALSE(look(1s));
  EXPECT_EQ(health.deadline() - now.instant, 10s);
  check.status = CheckStatus::critical;
  EXPECT_FALSE(look(5s));
  check.status = CheckStatus::passing;
  EXPECT_FALSE(look(1s));
  const auto verdict = look(10s);
  ASSERT_TRUE(verdict);
  EXPECT_TRUE(verdict->healthy);
}

TEST(AllocHealth, SaysWhyNot) {
  const auto reason = [](model::TaskState state, CheckStatus status, const std::string& on_update) {
    Now now{{1}, {1'700'000'000'000'000'000}};
    model::Allocation alloc = deployed("checks");
    state.started_at = now.wall + 55s;
    if (state.state == model::TaskRunState::running && status == CheckStatus::critical) state.started_at = now.wall;
    alloc.task_states["t"] = state;
    client::Health health(now, *client::Health::rules_of(alloc));
    const WatchedCheck check{.service = "web", .on_update = on_update, .status = status};
    now.instant += 1s;
    now.wall.unix_ns += 1'000'000'000;
    auto verdict = health.look(now, alloc, {{&check}});
    if (!verdict) {
      now.instant += 59s;
      now.wall.unix_ns += 59'000'000'000;
      verdict = health.look(now, alloc, {{&check}});
    }
    if (!verdict || verdict->healthy) return std::string(verdict ? "healthy" : "unclear");
    return verdict->reasons.at("t");
  };
  const auto state_of = [](model::TaskRunState run_state, bool failed = false) {
    model::TaskState out;
    out.state = run_state;
    out.failed = failed;
    return out;
  };
  using enum model::TaskRunState;
  EXPECT_EQ(reason(state_of(dead, true), CheckStatus::passing, ""), "Unhealthy because of failed task");
  EXPECT_EQ(reason(state_of(dead), CheckStatus::passing, ""), "Unhealthy because of dead task");
  EXPECT_EQ(reason(state_of(pending), CheckStatus::passing, ""), "Task not running by healthy_deadline of 1m0s");
  EXPECT_EQ(reason(state_of(running), CheckStatus::unknown, ""),
            "Task not running for min_healthy_time of 10s by healthy_deadline of 1m0s");
  EXPECT_EQ(reason(state_of(running), CheckStatus::critical, "require_healthy"),
            "Services not healthy by deadline: web");
  EXPECT_EQ(reason(state_of(running), CheckStatus::critical, "ignore"), "healthy");
}

TEST(AllocHealth, IsNotLookedAtWherePeopleSayIt) {
  EXPECT_FALSE(client::Health::rules_of(deployed("manual")));
  EXPECT_FALSE(client::Health::rules_of(deployed("task_states"))->use_checks);
  model::Allocation known = deployed("checks");
  known.deployment_status = {.healthy = true};
  EXPECT_FALSE(client::Health::rules_of(known));
}

TEST(AllocHealth, IsToldToTheServersAndKept) {
  Rig rig;
  rig.run(1s);
  rig.place(checked, checked_job({}));
  rig.run(5s);
  EXPECT_FALSE(rig.told(checked).deployment_status);
  rig.run(15s);
  ASSERT_TRUE(rig.told(checked).deployment_status);
  EXPECT_EQ(rig.told(checked).deployment_status->healthy, true);
  const auto since = rig.told(checked).deployment_status->timestamp;
  rig.crash();
  rig.boot();
  rig.run(30s);
  EXPECT_EQ(rig.told(checked).deployment_status->timestamp, since);
}

}  // namespace
}  // namespace tests
