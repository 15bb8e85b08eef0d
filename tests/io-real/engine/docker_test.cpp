// Tests the docker driver's requests and response parsing against a real dockerd.
#include <sys/mount.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include <gtest/gtest.h>
#include <boost/json/value.hpp>

#include "tests/io-real/engine/real_engine.hpp"

namespace tests {
namespace {

namespace fs = std::filesystem;
namespace drivers = core::drivers;
namespace world = core::world;

class Docker : public testing::Test {
 protected:
  static void SetUpTestSuite() { engine = std::make_unique<RealEngine>(); }
  static void TearDownTestSuite() { engine.reset(); }

  void SetUp() override {
    if (!engine->missing().empty()) GTEST_SKIP() << engine->missing();
    ASSERT_NE(engine->image, "") << "docker_engine.py could not start the engine";
    std::string name = "/tmp/nomad-engine-XXXXXX";
    ASSERT_NE(::mkdtemp(name.data()), nullptr);
    folder = name;
    agent = std::make_unique<DockerAgent>(folder, engine->endpoint);
    ASSERT_TRUE(agent->wait_for<drivers::Found>().healthy);
  }
  void TearDown() override {
    agent.reset();
    if (folder.empty()) return;  // the test was skipped
    std::error_code ignored;
    for (const auto& alloc : fs::directory_iterator(folder / "allocs", ignored))
      for (const auto& task : fs::directory_iterator(alloc, ignored))
        ::umount2((task.path() / "secrets").c_str(), MNT_DETACH);
    fs::remove_all(folder, ignored);
  }

  boost::json::value shell(const std::string& script) const {
    return {{"image", engine->image}, {"command", "sh"}, {"args", {"-c", script}}};
  }
  std::string log(const std::string& name) const {
    std::ifstream file(folder / "allocs/8a7f1c2e-0000-4000-8000-000000000001/alloc/logs" / name);
    std::stringstream text;
    text << file.rdbuf();
    return text.str();
  }
  // Kills the task and removes its container.
  void end(const std::string& task) {
    agent->kill(task);
    agent->wait_for<world::TaskExited>();
    agent->forget(task);
    agent->run_for(std::chrono::milliseconds(300));
  }

  static inline std::unique_ptr<RealEngine> engine;
  fs::path folder;
  std::unique_ptr<DockerAgent> agent;
};

TEST_F(Docker, RunsATaskAndTellsHowItEnded) {
  agent->start("web", shell("echo $GREETING; echo oops >&2; ls -d /alloc/data /local /secrets; exit 3"));
  EXPECT_FALSE(agent->wait_for<world::TaskStarted>().handle.container.empty());
  EXPECT_EQ(agent->wait_for<world::TaskExited>().exit_code, 3);
  EXPECT_EQ(log("web.stdout.0"), "hello\n/alloc/data\n/local\n/secrets\n");
  EXPECT_EQ(log("web.stderr.0"), "oops\n");
  agent->forget("web");
  agent->run_for(std::chrono::milliseconds(300));
}

TEST_F(Docker, SignalsAndKills) {
  agent->start("web", shell("trap 'echo heard; exit 5' HUP; echo ready; while :; do sleep 0.1; done"));
  agent->wait_for<world::TaskStarted>();
  while (log("web.stdout.0").empty()) agent->run_for(std::chrono::milliseconds(20));
  agent->signal("web", "SIGHUP");
  EXPECT_EQ(agent->wait_for<world::TaskExited>().exit_code, 5);
  EXPECT_EQ(log("web.stdout.0"), "ready\nheard\n");

  agent->start("web", shell("trap '' TERM; while :; do sleep 0.1; done"));
  agent->wait_for<world::TaskStarted>();
  agent->kill("web");
  EXPECT_EQ(agent->wait_for<world::TaskExited>().exit_code, 137);
  agent->forget("web");
  agent->run_for(std::chrono::milliseconds(300));
}

// The task prints continuously. No line may be lost or duplicated.
TEST_F(Docker, FindsATaskAgainWithAllOfItsOutput) {
  agent->start("web", shell("i=0; while [ $i -lt 2000 ]; do echo line $i; i=$((i + 1)); done; sleep 1; echo end"));
  const std::string container = agent->wait_for<world::TaskStarted>().handle.container;
  agent = std::make_unique<DockerAgent>(folder, engine->endpoint);
  agent->recover("web", container);
  EXPECT_EQ(agent->wait_for<world::TaskStarted>().handle.container, container);
  EXPECT_EQ(agent->wait_for<world::TaskExited>().exit_code, 0);
  std::string wanted;
  for (int i = 0; i < 2000; ++i) wanted += "line " + std::to_string(i) + '\n';
  EXPECT_EQ(log("web.stdout.0"), wanted + "end\n");

  agent = std::make_unique<DockerAgent>(folder, engine->endpoint);
  agent->recover("web", "");
  EXPECT_EQ(agent->wait_for<world::TaskExited>().exit_code, 0);
  EXPECT_EQ(log("web.stdout.0"), wanted + "end\n");
  agent->forget("web");
  agent->run_for(std::chrono::milliseconds(300));
}

TEST_F(Docker, RunsProgramsWithinATask) {
  agent->start("web", shell("sleep 1000"));
  agent->wait_for<world::TaskStarted>();
  agent->run("web", {"sh", "-c", "echo $GREETING $MORE; echo oops >&2; exit 4"});
  const auto ran = agent->wait_for<world::ProgramRan>();
  EXPECT_EQ(ran.error, "");
  EXPECT_EQ(ran.exit_code, 4);
  EXPECT_EQ(ran.output, "hello of it\n");
  EXPECT_EQ(ran.errors, "oops\n");
  end("web");
}

TEST_F(Docker, SaysWhatTheEngineSays) {
  agent->start("web", {{"image", engine->image}, {"command", "no-such-program"}});
  const auto refused = agent->wait_for<drivers::NotStarted>();
  EXPECT_NE(refused.why.error.find("executable file not found in $PATH"), std::string::npos) << refused.why.error;
  EXPECT_FALSE(refused.why.recoverable);

  const std::string missing = engine->image.substr(0, engine->image.rfind('/')) + "/missing:1";
  agent->start("web", {{"image", missing}});
  const auto not_there = agent->wait_for<drivers::NotStarted>();
  EXPECT_TRUE(not_there.why.error.starts_with("Failed to pull `" + missing + "`: ")) << not_there.why.error;
  EXPECT_NE(not_there.why.error.find("not found"), std::string::npos) << not_there.why.error;
}

TEST_F(Docker, NoticesThatTheEngineGoesAndComesBack) {
  agent->start("web", shell("sleep 1000"));
  agent->wait_for<world::TaskStarted>();
  engine->tell("stop");
  EXPECT_FALSE(agent->wait_for<drivers::Found>().healthy);
  engine->tell("start");
  EXPECT_TRUE(agent->wait_for<drivers::Found>().healthy);
  EXPECT_NE(agent->wait_for<world::TaskExited>().exit_code, 0);  // the engine stopped the task when it shut down
  agent->start("web", shell("sleep 1000"));
  agent->wait_for<world::TaskStarted>();
  end("web");
}

}  // namespace
}  // namespace tests
