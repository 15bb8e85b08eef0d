// Tests stopping a task while the engine is unresponsive.
#include <algorithm>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "tests/core/drivers/docker/rig.hpp"

namespace tests {
namespace {

using namespace std::chrono_literals;

TEST(LateStopSignal, IsFollowedByTheWholeKillTimeout) {
  DockerRig rig;
  const auto has_sent = [&](const char* signal) {
    return std::ranges::any_of(rig.asked, [&](const std::string& request) { return request.ends_with(signal); });
  };
  const DockerJob job("web", boost::json::parse(R"({"image":"redis:7"})"));
  rig.lives["web"].survives = io_sim::signal_bit(15);
  rig.start(job);
  rig.pass(10s);
  rig.restart_agent();
  rig.loses_answer = [] { return true; };
  rig.with_driver([&](auto& driver, auto now, auto& out) { driver.recover(now, job.key, {}, {}, out); });
  rig.with_driver([&](auto& driver, auto now, auto& out) { driver.signal(now, job.key, "SIGTERM", out); });
  rig.pass(30s);
  rig.with_driver([&](auto& driver, auto now, auto& out) { driver.kill(now, job.key, out); });
  ASSERT_FALSE(has_sent("SIGTERM"));

  rig.loses_answer = nullptr;
  for (int second = 0; second < 10 && !has_sent("SIGTERM"); ++second) rig.pass(1s);
  ASSERT_TRUE(has_sent("SIGTERM"));
  rig.pass(28s);
  EXPECT_FALSE(has_sent("SIGKILL"));
  rig.pass(3s);
  EXPECT_TRUE(has_sent("SIGKILL"));
  EXPECT_EQ(rig.engine.running(), 0U);
}

TEST(LateStopSignal, OfAnEngineThatHangsIsFollowedByTheWholeKillTimeout) {
  DockerRig rig;
  const DockerJob job("web", boost::json::parse(R"({"image":"redis:7"})"));
  rig.lives["web"].survives = io_sim::signal_bit(15);
  rig.start(job);
  rig.pass(10s);
  core::world::Effects unread;
  core::drivers::Out held{unread, rig.news};
  rig.driver().signal(rig.now(), job.key, "SIGTERM", held);
  rig.pass(30s);
  rig.driver().kill(rig.now(), job.key, held);
  rig.pass(50s);
  rig.driver().signal(rig.now(), job.key, "SIGTERM", held);  // a second signal does not shorten the timeout
  rig.pass(10s);

  rig.with_driver([&](auto&, auto, auto& out) { out.world = std::move(unread); });
  rig.pass(28s);
  EXPECT_EQ(rig.engine.running(), 1U);
  rig.pass(3s);
  EXPECT_EQ(rig.engine.running(), 0U);
}

}  // namespace
}  // namespace tests
