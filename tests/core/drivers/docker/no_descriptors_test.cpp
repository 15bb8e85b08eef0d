// An agent without descriptors cannot ask the engine, and blames neither the engine nor the task for that.
#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "tests/core/drivers/docker/rig.hpp"

namespace tests {
namespace {

using namespace std::chrono_literals;

TEST(DockerWithoutDescriptors, BlamesNoScriptAndReportsAnExit) {
  DockerRig rig;
  const DockerJob job("web", boost::json::parse(R"({"image":"redis:7"})"));
  rig.lives["web"].runs = 1min;
  rig.lives["web"].exit_code = 3;
  rig.start(job);
  rig.pass(10s);
  rig.lacks_descriptors = true;
  rig.with_driver(
      [&](auto& driver, auto now, auto& out) { driver.run(now, {.argv = {"true"}, .inside = job.key}, out); });
  EXPECT_EQ(core::base::get<core::world::ProgramRan>(rig.news.back()).code, core::world::ErrorCode::no_resources);
  rig.pass(1min);
  EXPECT_EQ(text_of(rig.news.back()), "exited web code=3");
}

TEST(DockerWithoutDescriptors, LosesNoContainer) {
  DockerRig rig;
  const DockerJob job("web", boost::json::parse(R"({"image":"redis:7"})"));
  rig.start(job);
  rig.pass(10s);
  rig.restart_agent();
  rig.lacks_descriptors = true;
  rig.with_driver([&](auto& driver, auto now, auto& out) { driver.recover(now, job.key, {}, {}, out); });
  rig.pass(20min);
  rig.lacks_descriptors = false;
  rig.pass(1min);
  EXPECT_EQ(rig.engine.running(), 1U);
  for (const core::drivers::News& news : rig.news)
    EXPECT_FALSE(core::base::holds_alternative<core::world::TaskLost>(news));
}

}  // namespace
}  // namespace tests
