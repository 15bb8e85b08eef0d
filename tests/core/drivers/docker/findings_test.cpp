// What the container drivers find out about a task (core/drivers/engine/findings.cpp), and how they word errors.
#include <gmock/gmock.h>
#include <boost/json/parse.hpp>

#include "core/drivers/engine/error_text.hpp"
#include "core/drivers/engine/sockets.hpp"
#include "core/model/event_details.hpp"
#include "tests/core/drivers/docker/rig.hpp"

namespace tests {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
namespace keys = core::model::event_detail;

class Findings : public testing::Test {
 protected:
  void start(const DockerJob& job) {
    rig.pass(1s);
    rig.start(job);
    rig.pass(10s);
    ASSERT_EQ(rig.engine.running(), 1U);
  }
  /// The values that the driver has reported for this key, in order.
  std::vector<std::string> told(const char* key) const {
    std::vector<std::string> out;
    for (const auto& news : rig.news)
      if (const auto* const said = core::base::get_if<core::drivers::Said>(&news); said && said->details.contains(key))
        out.push_back(said->details.at(key));
    return out;
  }
  std::vector<std::string> exits() const {
    std::vector<std::string> out;
    for (const auto& news : rig.news)
      if (const auto* const exited = core::base::get_if<core::world::TaskExited>(&news))
        out.emplace_back(exited->interrupted ? "interrupted" : "result");
    return out;
  }
  void stop_engine(io_sim::Engine::Ending how) {
    rig.engine.stop({rig.now().instant.ns}, how);
    rig.pass(10s);
  }
  /// Starts a container that publishes port 8000, and tests that port against this table of sockets.
  void test_port(const std::string& cgroup, const std::string& sockets) {
    DockerJob job{"web", boost::json::parse(R"({"image":"redis:7","ports":["http"]})")};
    job.alloc.allocated_resources.shared.ports = {{"http", 20000, 8000, "10.0.0.1"}};
    start(job);
    rig.programs["cat -- /proc/100001/cgroup /proc/100001/net/tcp /proc/100001/net/tcp6"] =
        cgroup + "\n  sl  local_address rem_address   st\n" + sockets;
    rig.with_driver([&](auto& driver, auto now, auto& out) { driver.test_port(now, job.key, 8000, out); });
    rig.pass(1s);
  }

  DockerRig rig;
  const DockerJob plain{"web", boost::json::parse(R"({"image":"redis:7"})")};
  const std::string own_cgroup = "0::/docker/ccccccccccc1";
};

TEST_F(Findings, AnEngineThatShutsDownInterruptsItsTasksBeforeItIsBack) {
  start(plain);
  stop_engine(io_sim::Engine::Ending::shut_down);
  EXPECT_THAT(exits(), ElementsAre("interrupted"));
  EXPECT_THAT(told(keys::engine_unreachable), ElementsAre("true"));
}

TEST_F(Findings, AnEngineIsAwayAsSoonAsItsSocketIsClosed) {
  start(plain);
  rig.engine.stop({rig.now().instant.ns}, io_sim::Engine::Ending::shut_down);
  rig.pass(1s);
  EXPECT_TRUE(rig.driver().is_away({}));
}

TEST_F(Findings, AContainerThatMayOutliveItsEngineIsOnlyReported) {
  start(plain);
  stop_engine(io_sim::Engine::Ending::live_restore);
  EXPECT_THAT(exits(), ElementsAre());
  EXPECT_THAT(told(keys::engine_unreachable), ElementsAre("true"));
}

TEST_F(Findings, APodmanContainerOutlivesItsService) {
  rig.driver_name = "podman";
  rig.restart_agent();
  start(plain);
  stop_engine(io_sim::Engine::Ending::shut_down);
  EXPECT_THAT(exits(), ElementsAre());
  EXPECT_THAT(told(keys::engine_unreachable), ElementsAre("true"));
}

TEST_F(Findings, NoContainerSurvivesAReboot) {
  start(plain);
  const auto handle = core::base::get<core::world::TaskStarted>(rig.news.back()).handle;
  stop_engine(io_sim::Engine::Ending::power_loss);
  const auto recover_in = [&](const char* boot) {
    rig.boot_id = boot;
    rig.restart_agent();
    rig.with_driver([&](auto& driver, auto now, auto& out) { driver.recover(now, plain.key, handle, {}, out); });
    rig.pass(50s);
    EXPECT_THAT(exits(), ElementsAre());
    rig.pass(30s);
  };
  recover_in("first");
  EXPECT_THAT(exits(), ElementsAre());
  recover_in("second");
  EXPECT_THAT(exits(), ElementsAre("interrupted"));
}

TEST_F(Findings, EachChangeOfAnImagesHealthIsToldOnce) {
  rig.engine.hooks.image = [](const std::string&) { return io_sim::ImageLife{.has_health_check = true}; };
  rig.lives["web"].check_failure = {.from = 1min, .to = 5min};
  start(plain);
  rig.pass(10min);
  EXPECT_THAT(told(keys::unhealthy_image), ElementsAre("", "redis:7", ""));
}

TEST_F(Findings, AnImageForAnotherProcessorIsToldAndStarts) {
  rig.engine.hooks.image = [](const std::string&) { return io_sim::ImageLife{.architecture = "arm64"}; };
  start(plain);
  EXPECT_THAT(told(keys::foreign_image), ElementsAre("arm64"));
}

TEST_F(Findings, AnImageThatTheProcessorRunsIsNotTold) {
  rig.engine.hooks.image = [](const std::string&) { return io_sim::ImageLife{.architecture = "386"}; };
  start(plain);
  EXPECT_THAT(told(keys::foreign_image), ElementsAre());
}

TEST_F(Findings, ADisabledHealthCheckIsNotPolled) {
  rig.engine.hooks.image = [](const std::string&) { return io_sim::ImageLife{.has_health_check = true}; };
  start(DockerJob{"web", boost::json::parse(R"({"image":"redis:7","healthchecks":[{"disable":true}]})")});
  rig.asked.clear();
  rig.pass(2min);
  EXPECT_THAT(rig.asked, ElementsAre());
}

TEST_F(Findings, APortOnLoopbackIsTold) {
  test_port(own_cgroup, "   0: 0100007F:1F40 00000000:0000 0A\n   1: 00000000:0016 00000000:0000 0A\n");
  EXPECT_THAT(told(keys::closed_port), ElementsAre("8000"));
  EXPECT_THAT(told(keys::listening), ElementsAre("127.0.0.1:8000"));
  EXPECT_THAT(told(keys::loopback_only), ElementsAre("true"));
}

TEST_F(Findings, AnotherPortIsToldWithoutDockersResolver) {
  test_port(own_cgroup, "   0: 0B00007F:A000 00000000:0000 0A\n   1: 00000000:1F90 00000000:0000 0A\n");
  EXPECT_THAT(told(keys::listening), ElementsAre("0.0.0.0:8080"));
  EXPECT_THAT(told(keys::loopback_only), ElementsAre());
}

TEST_F(Findings, AnOpenPortWithdrawsTheFinding) {
  test_port(own_cgroup, "   0: 00000000000000000000000000000000:1F40 00000000000000000000000000000000:0000 0A\n");
  EXPECT_THAT(told(keys::closed_port), ElementsAre(""));
}

TEST_F(Findings, TheSocketsOfAnotherProcessAreNotTold) {
  test_port("0::/user.slice", "   0: 0100007F:1F40 00000000:0000 0A\n");
  EXPECT_THAT(told(keys::closed_port), ElementsAre());
}

TEST(SocketTables, OnlyWellFormedListeningSocketsCount) {
  std::vector<std::string> found;
  for (const core::Address& one : core::drivers::engine::listening_addresses(
           "0: 00000000000000000000000001000000:0050 0:0 0A\n1: 0100007F:0051 0100007F:9000 01\n"
           "2: 7F:0052 0:0 0A\n3: 0100007F:FFFFF 0:0 0A\n4: : 0:0 0A\n\n5:"))
    found.push_back(one.text());
  EXPECT_THAT(found, ElementsAre("[::1]:80"));
}

TEST(EngineErrors, TheCauseComesFirst) {
  using core::drivers::engine::cause_first;
  const std::string start = "Failed to start container 3f2a: Error response from daemon";
  const std::string runtime =
      start +
      ": failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process";
  EXPECT_EQ(cause_first(runtime + R"(: exec: "a b": stat a b: no such file or directory: unknown)"),
            R"(exec: "a b": stat a b: no such file or directory ()" + runtime + ')');
  const std::string proxy =
      start + ": driver failed programming external connectivity on endpoint web (9c): Error starting userland proxy";
  EXPECT_EQ(cause_first(proxy + ": listen tcp4 10.0.0.1:80: bind: address already in use"),
            "listen tcp4 10.0.0.1:80: bind: address already in use (" + proxy + ')');
  EXPECT_EQ(cause_first("failed to create container: EOF"), "failed to create container: EOF");
  EXPECT_EQ(cause_first(start + ": "), start + ": ");
}

}  // namespace
}  // namespace tests
