// An exit caused by a shutdown does not count as the container's result (core/drivers/engine/epoch.hpp).
#include <algorithm>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "tests/core/drivers/docker/rig.hpp"

namespace tests {
namespace {

using namespace std::chrono_literals;
using EngineEnding = io_sim::Engine::Ending;

class Interruption : public testing::Test {
 protected:
  void start(const std::string& driver, std::optional<core::Duration> runs) {
    rig.driver_name = driver;
    rig.restart_agent();
    rig.pass(1s);
    rig.lives["web"].runs = runs;
    rig.start(job);
    rig.pass(10s);
    ASSERT_EQ(rig.engine.running(), 1U);
  }
  void restart_engine(EngineEnding how) {
    rig.engine.stop({rig.now().instant.ns}, how);
    rig.engine.start({rig.now().instant.ns});
  }
  void recover() {
    rig.restart_agent();
    rig.with_driver([&](auto& driver, auto now, auto& out) { driver.recover(now, job.key, {}, {}, out); });
  }
  /// Returns the exit status, such as "0" or "0 interrupted".
  std::string end() {
    rig.pass(2min);
    for (const auto& news : rig.news)
      if (const auto* const exited = core::base::get_if<core::world::TaskExited>(&news))
        return std::to_string(exited->exit_code) + (exited->interrupted ? " interrupted" : "");
    return "none";
  }

  DockerRig rig;
  const DockerJob job{"web", boost::json::parse(R"({"image":"redis:7"})")};
};

TEST_F(Interruption, ByARestartOfDockerThatNoCallHasNoticed) {
  start("docker", std::nullopt);
  restart_engine(EngineEnding::shut_down);
  EXPECT_EQ(end(), "0 interrupted");
}

// A real engine takes a second or more to remove a container, which keeps running until then.
TEST_F(Interruption, ANewNetworkDoesNotTakeTheHolderThatIsBeingRemoved) {
  const core::drivers::NetworkOrder order{job.alloc, "", "/allocs/one"};
  rig.pass(1s);
  rig.with_driver([&](auto& driver, auto now, auto& out) { driver.hold_network(now, order, out); });
  rig.pass(30s);
  ASSERT_EQ(rig.engine.running(), 1U);
  rig.news.clear();
  rig.with_driver([&](auto& driver, auto now, auto& out) {
    driver.release_network(now, job.alloc.id, out);
    driver.hold_network(now, order, out);
    std::ranges::reverse(out.world);  // run the removal last
  });
  rig.pass(30s);
  ASSERT_EQ(rig.news.size(), 1U);
  const auto& held = core::base::get<core::drivers::NetworkHeld>(rig.news.front());
  EXPECT_EQ(held.error, "");
  EXPECT_TRUE(held.is_new);
  EXPECT_EQ(rig.engine.running(), 1U);
}

TEST_F(Interruption, ByARestartOfDockerTogetherWithTheAgent) {
  start("docker", std::nullopt);
  restart_engine(EngineEnding::shut_down);
  recover();
  EXPECT_EQ(end(), "0 interrupted");
}

TEST_F(Interruption, IsNotAnEndAfterARestartThatKeptTheContainer) {
  start("docker", 1min);
  restart_engine(EngineEnding::live_restore);
  recover();
  EXPECT_EQ(end(), "0");
}

TEST_F(Interruption, OfPodmanByAReboot) {
  start("podman", std::nullopt);
  restart_engine(EngineEnding::machine_shut_down);
  rig.boot_id = "second";
  recover();
  EXPECT_EQ(end(), "0 interrupted");
}

TEST_F(Interruption, OfPodmanBySystemdBeforeItStopsTheAgent) {
  rig.has_systemd = true;
  rig.programs["systemctl is-system-running"] = "stopping\n";
  start("podman", 1min);
  EXPECT_EQ(end(), "0 interrupted");
}

TEST_F(Interruption, IsNotAnEndWhileSystemdRuns) {
  rig.has_systemd = true;
  rig.programs["systemctl is-system-running"] = "degraded\n";
  start("podman", 1min);
  EXPECT_EQ(end(), "0");
}

}  // namespace
}  // namespace tests
