// An allocation's services are registered only while they are reachable.
#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

const std::string offerer = "11111111-aaaa-bbbb-cccc-000000000001";

model::Service nomad_service(const std::string& name, const std::string& port) {
  model::Service out;
  out.name = name;
  out.port_label = port;
  out.provider = "nomad";
  return out;
}

model::Job job_with(std::vector<model::Service> of_group, std::vector<model::Service> of_task) {
  model::Task task = Rig::task("t");
  task.services = std::move(of_task);
  model::Job job = Rig::job_of({task});
  job.task_groups[0].services = std::move(of_group);
  return job;
}

TEST(ClientServices, NameTheVariablesOfTemplatesAlsoAfterARestartOfTheAgent) {
  Rig rig;
  rig.run(1s);
  model::Service api = nomad_service("api", "8080");
  api.tags = {"host=${SITE}"};
  model::Job job = job_with({}, {api});
  model::Template& variables = job.task_groups[0].tasks[0].templates.emplace_back();
  variables.source_path = "local/source";
  variables.dest_path = "local/env";
  variables.envvars = true;
  rig.files_[{offerer, "t/local/source"}] = "SITE=shop.example\nPASSWORD=swordfish";
  rig.place(offerer, job);
  rig.run(1s);
  EXPECT_EQ(rig.told(offerer).services.at(0).tags, std::vector<std::string>{"host=shop.example"});
  for (const auto& [path, bytes] : rig.disk_) EXPECT_FALSE(bytes.contains("swordfish")) << path;
  rig.crash();
  rig.host_holds_work_ = true;  // the template cannot be rendered again
  rig.placed(offerer).services.clear();
  rig.boot();
  rig.run(10s);
  EXPECT_EQ(rig.told(offerer).services.at(0).tags, std::vector<std::string>{"host=shop.example"});
}

TEST(ClientServices, AreToldWhileTheTaskRuns) {
  Rig rig;
  rig.run(1s);
  model::Service api = nomad_service("api-${NOMAD_ALLOC_INDEX}", "8080");
  api.tags = {"in-${node.datacenter}"};
  model::Service of_consul = nomad_service("other", "8081");
  of_consul.provider = "consul";
  rig.place(offerer, job_with({api, of_consul}, {nomad_service("metrics", "9100")}));
  EXPECT_TRUE(rig.told(offerer).services.empty());
  rig.run(1s);
  const auto& told = rig.told(offerer).services;
  ASSERT_EQ(told.size(), 2U);
  EXPECT_EQ(told[0].name, "metrics");
  EXPECT_EQ(told[0].id, "_nomad-task-" + offerer + "-t-metrics-9100");
  EXPECT_EQ(told[0].port, 9100);
  EXPECT_FALSE(told[0].address.empty());
  EXPECT_TRUE(told[1].name.starts_with("api-"));
  EXPECT_EQ(told[1].tags, (std::vector<std::string>{"in-dc1"}));
  EXPECT_EQ(told[1].port, 8080);
}

std::vector<std::string> names_told(const Rig& rig) {
  std::vector<std::string> out;
  if (!rig.told(offerer).lists_services()) return out;
  for (const model::ServiceInstance& instance : rig.told(offerer).services) out.push_back(instance.name);
  return out;
}
using Names = std::vector<std::string>;

model::Job job_with_both() { return job_with({nomad_service("group", "8080")}, {nomad_service("task", "9100")}); }

model::Task task_with_hook(const std::string& name, const std::string& hook, bool sidecar = false) {
  model::Task out = Rig::task(name);
  out.lifecycle = {.hook = hook, .sidecar = sidecar};
  return out;
}

TEST(ClientServices, OfTheGroupStayWhileItsTaskWaitsToStartAgain) {
  Rig rig;
  rig.run(1s);
  rig.place(offerer, job_with_both());
  rig.run(1s);
  ASSERT_EQ(names_told(rig), (Names{"task", "group"}));
  EXPECT_FALSE(rig.told(offerer).services[1].while_pending);  // unset, for older servers
  rig.exit_task(offerer, "t", 1);
  rig.run(1s);
  EXPECT_EQ(rig.told(offerer).client_status, model::ClientStatus::pending);
  EXPECT_EQ(names_told(rig), Names{"group"});
  rig.run(1min);
  EXPECT_EQ(names_told(rig), (Names{"task", "group"}));
}

TEST(ClientServices, OfTheGroupAreThereFromBeforeItsTasksUntilItsPoststopTask) {
  Rig rig;
  rig.run(1s);
  model::Job job = job_with_both();
  job.type = "batch";
  job.task_groups[0].tasks.push_back(task_with_hook("before", "prestart"));
  job.task_groups[0].tasks.back().services = {nomad_service("before", "7000")};
  job.task_groups[0].tasks.push_back(task_with_hook("after", "poststop"));
  rig.place(offerer, job);
  rig.run(1s);
  EXPECT_EQ(names_told(rig), (Names{"before", "group"}));
  rig.exit_task(offerer, "before", 0);
  rig.run(1s);
  EXPECT_EQ(names_told(rig), (Names{"task", "group"}));
  rig.exit_task(offerer, "t", 0);
  rig.run(1s);
  ASSERT_EQ(rig.running(offerer, "after"), 1);
  EXPECT_EQ(names_told(rig), Names{});
}

TEST(ClientServices, AreWithdrawnForTheShutdownDelayOfARestart) {
  for (const bool of_group : {false, true}) {
    Rig rig;
    rig.run(1s);
    model::Job job = job_with_both();
    job.task_groups[0].shutdown_delay = 20s;
    job.task_groups[0].tasks[0].shutdown_delay = 10s;
    rig.place(offerer, job);
    rig.run(1s);
    rig.tell(client::TasksTold{.alloc_id = offerer, .task = of_group ? "" : "t"});
    rig.run(of_group ? 29s : 9s);
    EXPECT_EQ(names_told(rig), of_group ? Names{} : Names{"group"});
    EXPECT_EQ(rig.processes_.at({offerer, "t"}).size(), 1U);
    rig.run(2s);
    EXPECT_EQ(rig.processes_.at({offerer, "t"}).size(), 2U);
    EXPECT_EQ(names_told(rig), (Names{"task", "group"}));
  }
}

TEST(ClientServices, StayWithdrawnWhenTheAgentRestartsDuringTheDelay) {
  Rig rig;
  rig.run(1s);
  model::Job job = job_with_both();
  job.task_groups[0].shutdown_delay = 10s;
  job.task_groups[0].tasks.push_back(task_with_hook("before", "prestart"));
  rig.place(offerer, job);
  rig.run(1s);
  rig.exit_task(offerer, "before", 0);
  rig.run(1s);
  rig.tell(client::TasksTold{.alloc_id = offerer, .in_turn = true});
  rig.run(5s);
  rig.crash();
  rig.boot();
  rig.run(9s);
  EXPECT_EQ(names_told(rig), Names{});
  EXPECT_EQ(std::pair(rig.running(offerer, "before"), rig.running(offerer)), std::pair(0, 1));
  rig.run(2s);
  EXPECT_EQ(std::pair(rig.running(offerer, "before"), rig.running(offerer)), std::pair(1, 0));
}

TEST(ClientServices, AreWithdrawnForTheGroupsDelayWhenItsLeaderEnds) {
  Rig rig;
  rig.run(1s);
  model::Job job = job_with_both();
  job.type = "batch";
  job.task_groups[0].shutdown_delay = 10s;
  job.task_groups[0].tasks.push_back(Rig::task("leader"));
  job.task_groups[0].tasks.back().leader = true;
  rig.place(offerer, job);
  rig.run(1s);
  rig.exit_task(offerer, "leader", 0);
  rig.run(9s);
  EXPECT_EQ(names_told(rig), Names{});
  EXPECT_EQ(rig.running(offerer), 1);
  rig.run(2s);
  EXPECT_EQ(rig.running(offerer), 0);
}

// The grace period starts with the main task. A sidecar that keeps restarting does not extend it.
TEST(ClientServices, OfTheGroupRestartItOnlyOnceItsMainTaskRuns) {
  Rig rig;
  rig.run(1s);
  model::Job job = job_with_both();
  model::ServiceCheck& check = job.task_groups[0].services[0].checks.emplace_back();
  check.type = "http";
  check.path = "/health";
  check.interval = check.timeout = 1s;
  check.check_restart = {.limit = 2, .grace = 10s};
  job.task_groups[0].restart_policy = {.attempts = 50, .interval = 10min, .delay = 1s, .mode = "fail"};
  job.task_groups[0].tasks.push_back(task_with_hook("migrate", "prestart"));
  job.task_groups[0].tasks.push_back(task_with_hook("proxy", "prestart", true));
  rig.http_answers_["/health"] = 500;
  rig.place(offerer, job);
  rig.run(1min);
  EXPECT_EQ(rig.processes_.at({offerer, "migrate"}).size(), 1U);
  rig.exit_task(offerer, "migrate", 0);
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(rig.told(offerer).task_states.at("t").restarts, i < 4 ? 0U : 1U);
    rig.run(3s);
    rig.exit_task(offerer, "proxy", 1);
  }
}

// Lookups during the shutdown delay return only other instances.
TEST(ClientServices, AreToldNoMoreOnceTheTaskIsToEnd) {
  Rig rig;
  rig.run(1s);
  model::Job job = job_with({}, {nomad_service("api", "8080")});
  job.task_groups[0].tasks[0].shutdown_delay = 20s;
  rig.place(offerer, job);
  rig.run(1s);
  ASSERT_EQ(rig.told(offerer).services.size(), 1U);
  rig.stop(offerer);
  rig.run(1s);
  EXPECT_EQ(rig.running(offerer), 1);
  EXPECT_TRUE(rig.told(offerer).services.empty());
}

}  // namespace
}  // namespace tests
