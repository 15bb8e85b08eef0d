// What a client does with allocations: their tasks start in order, end and are collected.
#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;
using Lines = std::vector<std::string>;

const std::string web = "11111111-aaaa-bbbb-cccc-000000000001";

TEST(ClientTasks, RunAndAreReportedAsNomadDoes) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  EXPECT_EQ(rig.running(web), 1);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::running);
  EXPECT_EQ(rig.told(web).client_description, "Tasks are running");
  EXPECT_EQ(rig.events(web), (Lines{"Received: Task received by client", "Task Setup: Building Task Directory",
                                    "Started: Task started by client"}));
  EXPECT_EQ(rig.log_lines("Task event").back(), "client.alloc_runner.task_runner: Task event: alloc_id=" + web +
                                                    " task=t type=Started msg=Task started by client failed=false");
  rig.stop(web);
  rig.run(1s);
  EXPECT_EQ(rig.running(web), 0);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::complete);
  EXPECT_EQ(rig.told(web).client_description, "All tasks have completed");
  EXPECT_EQ(rig.events(web),
            (Lines{"Received: Task received by client", "Task Setup: Building Task Directory",
                   "Started: Task started by client", "Killing: Sent interrupt. Waiting 5s before force killing",
                   "Terminated: Exit Code: 130, Signal: 2", "Killed: Task successfully killed"}));
  const auto& state = rig.told(web).task_states.at("t");
  EXPECT_FALSE(state.failed);
  EXPECT_TRUE(state.finished_at.is_set());
  EXPECT_EQ(state.events[3].details, (std::map<std::string, std::string>{{"kill_timeout", "5s"}}));
  EXPECT_EQ(state.events[4].details,
            (std::map<std::string, std::string>{{"exit_code", "130"}, {"signal", "2"}, {"oom_killed", "false"}}));
}

TEST(ClientTasks, AreReceivedOnceIfTheAgentCrashesBetweenTheTwoFilesOfAnAllocation) {
  for (const bool has_tasks_file : {false, true}) {
    Rig rig;
    rig.run(1s);
    rig.intercept_ = [](const world::Effect& effect) { return base::holds_alternative<world::MakeAllocDir>(effect); };
    rig.place(web);
    rig.run(1s);
    rig.crash();
    ASSERT_TRUE(rig.disk_.contains("client/tasks-" + web));
    if (!has_tasks_file) rig.disk_.erase("client/tasks-" + web);
    rig.intercept_ = nullptr;
    rig.boot();
    rig.run(20s);
    const Lines events = rig.events(web);
    ASSERT_EQ(rig.running(web), 1);
    EXPECT_EQ(events.at(0), "Received: Task received by client") << has_tasks_file;
    EXPECT_EQ(std::ranges::count(events, events.at(0)), 1) << has_tasks_file;
  }
}

TEST(ClientTasks, ATaskThatIgnoresItsSignalIsKilledAfterTheTimeoutAndNoLaterThanTheClientAllows) {
  Rig rig;
  rig.run(1s);
  model::Task task = Rig::task("t");
  task.kill_timeout = 10min;
  task.kill_signal = "SIGTERM";
  rig.place(web, Rig::job_of({task}));
  rig.run(1s);
  rig.processes_.at({web, "t"}).back().ignores_signals = true;
  rig.stop(web);
  rig.run(29s);
  EXPECT_EQ(rig.running(web), 1);
  EXPECT_EQ(
      core::base::get<world::SignalTask>(
          *std::find_if(rig.effects_seen_.begin(), rig.effects_seen_.end(),
                        [](const auto& effect) { return core::base::holds_alternative<world::SignalTask>(effect); }))
          .signal,
      "SIGTERM");
  rig.run(2s);
  EXPECT_EQ(rig.running(web), 0);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::complete);
}

TEST(ClientTasks, AnUnknownDriverAndABadConfigurationFailClearly) {
  Rig rig;
  rig.run(1s);
  model::Task docker = Rig::task("t");
  docker.driver = "docker";
  model::Task broken = Rig::task("t");
  broken.config = boost::json::object{{"args", boost::json::array{"x"}}};
  rig.place("a1", Rig::job_of({docker}));
  rig.place("a2", Rig::job_of({broken}));
  rig.run(1s);
  EXPECT_EQ(rig.events("a1").back(), "Driver: Waiting for the container engine to respond");
  rig.run(5min);
  EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::failed);
  EXPECT_EQ(rig.events("a1")[3], "Driver: The container engine has not responded for 30s");
  EXPECT_EQ(rig.events("a1")[4], "Driver Failure: driver \"docker\" not found on this node");
  EXPECT_EQ(rig.events("a1")[5], "Not Restarting: Error was unrecoverable");
  EXPECT_EQ(rig.told("a2").client_description, "Failed tasks");
  EXPECT_EQ(rig.events("a2")[2],
            "Failed Validation: failed to parse config: Missing required argument: The argument \"command\" is "
            "required, but no definition was found.");
}

TEST(ClientTasks, FoldersOfWorkThatHasEndedByItselfAreCollected) {
  client::Config config = Rig::default_config();
  config.gc_max_allocs = 1;
  Rig rig(config);
  rig.run(1s);
  for (const char* const id : {"a1", "a2", "a3"}) rig.place(id, Rig::job_of({Rig::task("t")}, "batch"));
  rig.run(10s);
  for (const char* const id : {"a1", "a2", "a3"}) rig.exit_task(id, "t", 0);
  rig.run(10s);
  EXPECT_EQ(rig.dirs_.size(), 1U);
}

TEST(ClientTasks, TheFolderOfTheLastCrashIsCollectedLast) {
  client::Config config = Rig::default_config();
  config.gc_max_allocs = 1;
  Rig rig(config);
  rig.run(1s);
  model::Job job = Rig::job_of({Rig::task("t")});
  job.task_groups[0].restart_policy->attempts = 0;
  for (const char* const id : {"a1", "a2", "a3"}) {
    rig.place(id, job);
    rig.run(10s);
  }
  rig.exit_task("a2", "t", 2);
  rig.run(1ms);
  rig.exit_task("a1", "t", 2);
  rig.run(1ms);
  rig.stop("a3");
  rig.run(10s);
  EXPECT_EQ(rig.dirs_, std::set<std::string>{"a1"});
}

TEST(ClientTasks, AOneOffAllocationLastsAsLongAsItsSessions) {
  Rig rig;
  rig.run(1s);
  model::Job job = Rig::job_of({Rig::task("t")}, "batch");
  job.id = "web/exec-1";
  job.parent_id = "web";
  for (const char* const id : {"unused", "left", "restarted"}) rig.place(id, job);
  rig.run(5s);
  rig.intercept_ = [](const world::Effect& effect) {
    return core::base::holds_alternative<world::OpenSession>(effect) ||
           core::base::holds_alternative<world::CloseSession>(effect);
  };
  rig.tell(world::OpenSession{{1}, {"left", "t"}, {"sh"}});
  rig.tell(world::OpenSession{{2}, {"left", "t"}, {"sh"}});
  rig.tell(world::OpenSession{{3}, {"restarted", "t"}, {"sh"}});
  rig.tell(world::CloseSession{{1}});
  rig.run(5min);
  EXPECT_EQ(rig.running("unused"), 0);
  EXPECT_EQ(rig.running("left"), 1);
  rig.tell(world::CloseSession{{2}});
  rig.run(2s);
  EXPECT_EQ(rig.told("left").client_status, model::ClientStatus::complete);
  EXPECT_EQ(rig.dirs_, std::set<std::string>{"restarted"});
  rig.crash();
  rig.boot();
  rig.run(35s);
  EXPECT_EQ(rig.running("restarted"), 0);
  EXPECT_TRUE(rig.dirs_.empty());
}

TEST(ClientTasks, ADirectoryThatCannotBeMadeFailsTheAllocation) {
  Rig rig;
  rig.run(1s);
  rig.dir_error_ = true;
  rig.place(web);
  rig.run(1s);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::failed);
  EXPECT_EQ(rig.events(web)[1], "Setup Failure: failed to setup alloc: no space left on device");
}

TEST(ClientTasks, AFullDiskHoldsTheStartBack) {
  Rig rig;
  rig.run(1s);
  rig.disk_error_ = "No space left on device";
  rig.place(web);
  rig.run(3s);
  EXPECT_EQ(rig.running(web), 0);
  rig.disk_error_.clear();
  rig.run(60s);
  EXPECT_EQ(rig.running(web), 1);
}

TEST(ClientTasks, SiblingsLeadersAndSidecarsEndTogether) {
  Rig rig;
  rig.run(1s);
  model::Task leader = Rig::task("leader");
  leader.leader = true;
  rig.place("a1", Rig::job_of({leader, Rig::task("other")}, "batch"));
  rig.run(1s);
  rig.exit_task("a1", "leader", 0);
  rig.run(1s);
  EXPECT_EQ(rig.running("a1", "other"), 0);
  EXPECT_EQ(rig.events("a1", "other")[3], "Leader Task Dead: Leader Task in Group dead");
  EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::complete);

  model::Job job = Rig::job_of({Rig::task("one"), Rig::task("two")}, "batch");
  job.task_groups[0].restart_policy->attempts = 0;
  rig.place("a2", job);
  rig.run(1s);
  rig.exit_task("a2", "one", 3);
  rig.run(1s);
  EXPECT_EQ(rig.running("a2", "two"), 0);
  EXPECT_EQ(rig.events("a2", "two")[3], "Sibling Task Failed: Task's sibling \"one\" failed");
  EXPECT_EQ(rig.told("a2").client_status, model::ClientStatus::failed);

  model::Task sidecar = Rig::task("sidecar");
  sidecar.lifecycle = model::TaskLifecycle{"prestart", true};
  rig.place("a3", Rig::job_of({Rig::task("main"), sidecar}, "batch"));
  rig.run(1s);
  rig.exit_task("a3", "main", 0);
  rig.run(1s);
  EXPECT_EQ(rig.events("a3", "sidecar")[3], "Main Tasks Dead: Main tasks in the group died");
  EXPECT_EQ(rig.told("a3").client_status, model::ClientStatus::complete);
}

TEST(ClientTasks, ATaskThatIsNoSidecarAnyMoreDoesNotRestart) {
  Rig rig;
  rig.run(1s);
  model::Task helper = Rig::task("helper");
  helper.lifecycle = model::TaskLifecycle{"poststart", true};
  rig.place(web, Rig::job_of({Rig::task("main"), helper}));
  rig.run(1s);
  helper.lifecycle->sidecar = false;
  rig.place(web, Rig::job_of({Rig::task("main"), helper}));
  rig.run(1s);
  rig.exit_task(web, "helper", 0);
  rig.run(1min);
  EXPECT_EQ(rig.running(web, "helper"), 0);
  EXPECT_EQ(rig.running(web, "main"), 1);
}

TEST(ClientTasks, HooksRunInTheirOrder) {
  Rig rig;
  rig.run(1s);
  std::vector<model::Task> tasks;
  for (const std::string hook : {"prestart", "", "poststart", "poststop"}) {
    model::Task task = Rig::task(hook.empty() ? "main" : hook);
    if (!hook.empty()) task.lifecycle = model::TaskLifecycle{hook, false};
    tasks.push_back(task);
  }
  rig.place(web, Rig::job_of(tasks));
  const auto running = [&] {
    std::string out;
    for (const auto& task : tasks)
      if (rig.running(web, task.name) > 0) out += task.name + " ";
    return out;
  };
  rig.run(1s);
  EXPECT_EQ(running(), "prestart ");
  rig.exit_task(web, "prestart", 0);
  rig.run(1s);
  EXPECT_EQ(running(), "main poststart ");
  rig.exit_task(web, "poststart", 0);
  rig.run(1s);
  rig.stop(web);
  rig.run(1s);
  EXPECT_EQ(running(), "poststop ");
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::running);
  rig.exit_task(web, "poststop", 0);
  rig.run(1s);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::complete);
}

TEST(ClientTasks, HooksRunInTheirOrderWithoutAMainTask) {
  Rig rig;
  rig.run(1s);
  std::vector<model::Task> tasks;
  for (const char* const hook : {"prestart", "poststart", "poststop"})
    tasks.emplace_back(Rig::task(hook)).lifecycle = model::TaskLifecycle{hook, false};
  rig.place(web, Rig::job_of(tasks));
  for (const model::Task& due : tasks) {
    rig.run(1s);
    for (const model::Task& task : tasks) EXPECT_EQ(rig.running(web, task.name) > 0, &task == &due) << task.name;
    rig.exit_task(web, due.name, 0);
  }
  rig.run(1s);
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::complete);
}

TEST(ClientTasks, AllBeginAgainInTheirOrder) {
  Rig rig;
  rig.run(1s);
  std::vector<model::Task> tasks;
  for (const std::string hook : {"prestart", "", "poststart"}) {
    model::Task task = Rig::task(hook.empty() ? "main" : hook);
    if (!hook.empty()) task.lifecycle = model::TaskLifecycle{hook, false};
    tasks.push_back(task);
  }
  rig.place(web, Rig::job_of(tasks));
  for (const std::string hook : {"prestart", "poststart"}) {
    rig.run(1s);
    rig.exit_task(web, hook, 0);
  }
  rig.run(1s);
  const auto running = [&] {
    std::string out;
    for (const auto& task : tasks) out += std::to_string(rig.running(web, task.name));
    return out;
  };
  EXPECT_EQ(running(), "010");
  rig.tell(core::client::TasksTold{.alloc_id = web, .task = "", .signal = "", .in_turn = true});
  rig.run(1s);
  EXPECT_EQ(running(), "100");
  EXPECT_EQ(rig.told(web).client_status, model::ClientStatus::running);
  EXPECT_FALSE(rig.told(web).task_states.at("prestart").finished_at.is_set());
  rig.crash();
  rig.boot();
  rig.run(20s);
  EXPECT_EQ(running(), "100");
  rig.exit_task(web, "prestart", 0);
  rig.run(1s);
  EXPECT_EQ(running(), "011");
  EXPECT_EQ(rig.told(web).task_states.at("main").restarts, 1u);
  EXPECT_EQ(rig.events(web, "main").at(3), "Restart Signaled: User requested all tasks to restart");

  rig.stop(web);
  rig.run(10s);
  rig.tell(core::client::TasksTold{.alloc_id = web, .task = "", .signal = "", .in_turn = true});
  rig.run(1s);
  EXPECT_EQ(running(), "000");
}

TEST(ClientTasks, WhatTheServersForgetIsKilledAndRemoved) {
  Rig rig;
  rig.run(1s);
  rig.place(web);
  rig.run(1s);
  ASSERT_TRUE(rig.disk_.contains("client/alloc-" + web));
  rig.purge(web);
  rig.run(1s);
  EXPECT_EQ(rig.running(web), 0);
  EXPECT_TRUE(rig.dirs_.empty());
  EXPECT_EQ(rig.client_->allocs().size(), 0u);
  EXPECT_FALSE(rig.disk_.contains("client/alloc-" + web));
  EXPECT_FALSE(rig.disk_.contains("client/tasks-" + web));
}

}  // namespace
}  // namespace tests
