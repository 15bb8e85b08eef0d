// An engine that hangs, and one that tells of a failed pull.
#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "core/drivers/engine/pull_progress.hpp"
#include "tests/core/drivers/docker/rig.hpp"

namespace tests {
namespace {

using namespace std::chrono_literals;

TEST(EngineWatch, CallsAnEngineUnhealthyThatKeepsItsSocketOpenAndHangs) {
  DockerRig rig;
  rig.settle();
  // From here on nothing reaches the engine.
  core::world::Effects effects;
  std::vector<core::drivers::News> news;
  core::drivers::Out out{effects, news};
  core::Now now = rig.now();
  const DockerJob job("web", boost::json::parse(R"({"image":"redis:7"})"));
  rig.driver().start(now, job.order(), out);
  effects.clear();
  now.instant += 30s;
  ASSERT_LE(rig.driver().deadline(), now.instant);
  rig.driver().wake(now, out);
  std::optional<core::world::EngineCallId> asked;
  for (const core::world::Effect& effect : effects)
    if (const auto* call = std::get_if<core::world::CallEngine>(&effect); call != nullptr && call->target == "/version")
      asked = call->call;
  ASSERT_TRUE(asked);
  rig.driver().handle(
      now, core::world::EngineAnswered{.call = *asked, .error = "timed out", .code = core::world::ErrorCode::timed_out},
      out);
  ASSERT_FALSE(news.empty());
  EXPECT_FALSE(std::get<core::drivers::Found>(news.back()).healthy);
}

TEST(PullProgress, ReadsAnErrorInEitherField) {
  for (const char* const line : {R"({"error":"denied"})", R"({"errorDetail":{"message":"denied"}})"}) {
    core::drivers::engine::PullProgress progress(core::Instant{});
    progress.take(std::string(line) + '\n');
    EXPECT_EQ(progress.error(), "denied");
  }
}

}  // namespace
}  // namespace tests
