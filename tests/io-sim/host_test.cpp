// Tests the simulated host: signals, files, the container engine, and calls that are slow, fail or outlive their agent.
#include <gtest/gtest.h>

#include "io-sim/world.hpp"
#include "tests/io-sim/puppet.hpp"

namespace io_sim {
namespace {

namespace world = core::world;
using namespace std::chrono_literals;

class HostTest : public PuppetTest {
 protected:
  const world::TaskKey key{"11111111-2222-3333-4444-555555555555", "web"};

  void make_folder() {
    say(0, {world::MakeAllocDir{key.alloc_id, {key.task}, ""}});
    run(1s);
  }
  void write(const std::string& path) {
    say(0, {world::WriteTaskFile{.token = {++last_}, .key = key, .path = path, .bytes = "text"}});
    run(1s);
  }
  void ask_engine(const std::string& method, const std::string& target, const std::string& body = "") {
    say(0, {world::CallEngine{.call = {++last_}, .method = method, .target = target, .body = body, .patience = 10s}});
  }
  void create_container() {
    ask_engine("POST", "/containers/create?name=web-" + key.alloc_id,
               R"({"Image":"nginx:1","Env":["NOMAD_ALLOC_ID=x"],"HostConfig":{},"Labels":{}})");
  }
  void run_container() {
    ask_engine("POST", "/images/create?fromImage=nginx&tag=1");
    run(5s);
    create_container();
    ask_engine("POST", "/containers/web-" + key.alloc_id + "/start");
    run(1s);
  }
  bool has_file(const std::string& path) const { return world_.host(0).files().contains({key.alloc_id, path}); }

 private:
  std::uint64_t last_ = 0;
};

TEST_F(HostTest, ATaskSurvivesTheSignalsThatItHandles) {
  start();
  say(0, {world::StartTask{.key = key}, world::SignalTask{key, "SIGHUP"}, world::SignalTask{key, "SIGWINCH"}});
  run(1s);
  EXPECT_EQ(world_.host(0).running(), 1U);
  say(0, {world::SignalTask{key, "SIGTERM"}});
  run(1s);
  ASSERT_EQ(heard<world::TaskExited>(0).size(), 1U);
  EXPECT_EQ(heard<world::TaskExited>(0)[0].signal, 15);
}

TEST_F(HostTest, OnlyAnIsolatedTaskIsKilledPastItsMemoryLimit) {
  world_.script_task = [](NodeId, const Launch&) { return TaskLife{.memory_mb = 100}; };
  start();
  say(0, {world::StartTask{.key = {"a", "free"}, .limits = {.memory_mb = 50}},
          world::StartTask{.key = {"a", "held"}, .limits = {.memory_mb = 50}, .isolation = world::TaskIsolation{}}});
  run(1s);
  ASSERT_EQ(heard<world::TaskExited>(0).size(), 1U);
  EXPECT_EQ(heard<world::TaskExited>(0)[0].key.task, "held");
  EXPECT_TRUE(heard<world::TaskExited>(0)[0].oom_killed);
}

TEST_F(HostTest, AContainersAllocLeadsToTheSharedFolder) {
  start();
  say(0, {world::MakeAllocDir{.alloc_id = key.alloc_id, .tasks = {key.task}, .linked_tasks = {key.task}}});
  run(1s);
  write("web/alloc/site.conf");
  EXPECT_TRUE(has_file("alloc/site.conf"));
}

TEST_F(HostTest, SecretsDoNotSurviveAReboot) {
  start();
  make_folder();
  write("web/local/site.conf");
  write("web/secrets/token");
  world_.shut_down(0);
  EXPECT_TRUE(has_file("web/local/site.conf"));
  EXPECT_FALSE(has_file("web/secrets/token"));
}

TEST_F(HostTest, AFullDiskTakesNoFileButSecrets) {
  start();
  make_folder();
  world_.disk(0).faults().capacity_bytes = 0;
  write("web/local/site.conf");
  write("web/secrets/token");
  EXPECT_TRUE(heard<world::TaskFileWritten>(0).at(0).error.contains("No space left"));
  EXPECT_EQ(heard<world::TaskFileWritten>(0).at(1).error, "");
}

TEST_F(HostTest, LogsGrowWithTime) {
  world_.script_task = [](NodeId, const Launch&) { return TaskLife{.prints = "tick", .prints_every = 1s}; };
  start();
  make_folder();
  say(0, {world::StartTask{.key = key}});
  run(2500ms);
  say(0, {world::ReadAllocFile{{1}, key.alloc_id, "alloc/logs/web.stdout.0", 5, 100},
          world::ListAllocDir{{2}, key.alloc_id, "/"}, world::ListAllocDir{{3}, key.alloc_id, "nowhere"}});
  EXPECT_EQ(heard<world::AllocFileRead>(0).at(0).bytes, "tick\ntick\n");
  EXPECT_EQ(heard<world::AllocDirListed>(0).at(0).files.size(), 2U);
  EXPECT_EQ(heard<world::AllocDirListed>(0).at(1).code, world::ErrorCode::not_found);
}

TEST_F(HostTest, ContainersOutliveTheirEngineOnlyWithLiveRestore) {
  Engine& engine = world_.give_engine(0, {.live_restore = true});
  start();
  run_container();
  world_.stop_engine(0);
  world_.start_engine(0);
  EXPECT_EQ(world_.host(0).running(), 1U);
  engine.traits().live_restore = false;
  world_.stop_engine(0);
  EXPECT_EQ(world_.host(0).running(), 0U);
  EXPECT_EQ(engine.containers().begin()->second.exit_code, 0) << "it has shut down gracefully";
  EXPECT_TRUE(engine.containers().begin()->second.interrupted);
}

TEST_F(HostTest, AFrozenEngineLetsCallsTimeOutAndCarriesThemOutLater) {
  const Engine& engine = world_.give_engine(0);
  world_.script_image = [](NodeId, const std::string&) { return ImageLife{.present = true}; };
  start();
  ask_engine("GET", "/images/nginx:1/json");
  run(1s);
  world_.host(0).engine().freeze();
  create_container();
  run(11s);
  EXPECT_EQ(heard<world::EngineAnswered>(0).back().code, world::ErrorCode::timed_out);
  EXPECT_TRUE(engine.containers().empty());
  world_.host(0).engine().thaw();
  run(1s);
  EXPECT_EQ(engine.containers().size(), 1U);
  EXPECT_EQ(heard<world::EngineAnswered>(0).size(), 2U);
}

TEST_F(HostTest, AnEngineMayStartLateAtEachBoot) {
  const Engine& engine = world_.give_engine(0, {.starts_in = 30s});
  for (int boot = 0; boot < 2; ++boot) {
    start();
    run(29s);
    EXPECT_FALSE(engine.is_up());
    run(2s);
    EXPECT_TRUE(engine.is_up());
    world_.lose_power(0);
  }
}

TEST_F(HostTest, ASlowServiceServesAnAgentThatHasRestartedAndTheNewOneHearsNothing) {
  const Consul& consul = world_.give_consul(0);
  start();
  const TroubleId trouble = world_.troubles().begin({.service = "consul", .hangs = 1});
  say(0, {world::CallHttp{.token = {1},
                          .method = "PUT",
                          .url = std::string(Consul::url) + "/v1/agent/service/register",
                          .body = R"({"ID":"a","Name":"web"})"}});
  world_.kill(0);
  start();
  run(1s);
  EXPECT_TRUE(consul.services().empty());
  world_.troubles().end(trouble);
  run(1s);
  EXPECT_EQ(consul.services().size(), 1U);
  EXPECT_TRUE(heard<world::HttpAnswered>(0).empty());
}

TEST_F(HostTest, ACallThatFailsDoesNothingAndOneThatLosesItsAnswerIsDone) {
  start();
  make_folder();
  world_.troubles().begin({.service = "files", .fails = 1});
  write("web/local/refused");
  world_.troubles().begin({.service = "files", .callers = {0}, .loses_answer = 1});
  write("web/local/done");
  for (const world::TaskFileWritten& written : heard<world::TaskFileWritten>(0)) EXPECT_NE(written.error, "");
  EXPECT_EQ(heard<world::TaskFileWritten>(0).size(), 2U);
  EXPECT_FALSE(has_file("web/local/refused"));
  EXPECT_TRUE(has_file("web/local/done"));
}

TEST_F(HostTest, AnArtifactIsThereOnlyOnceItIsInstalled) {
  start();
  make_folder();
  say(0, {world::FetchArtifact{
             .token = {1}, .key = key, .source = "https://a.test/x.jar", .mode = "any", .destination = "web/local"}});
  run(1s);
  EXPECT_FALSE(has_file("web/local/x.jar"));
  say(0, {world::InstallArtifact{{2}, key, {1}}});
  run(1s);
  EXPECT_TRUE(has_file("web/local/x.jar"));
  EXPECT_EQ(world_.host(0).staged_artifacts(), 0U);
}

}  // namespace
}  // namespace io_sim
