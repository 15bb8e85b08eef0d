// Tests a hung engine, a failed pull, and late responses to image requests.
#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "core/drivers/engine/images.hpp"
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
    if (const auto* call = core::base::get_if<core::world::CallEngine>(&effect);
        call != nullptr && call->target == "/version")
      asked = call->call;
  ASSERT_TRUE(asked);
  rig.driver().handle(
      now, core::world::EngineAnswered{.call = *asked, .error = "timed out", .code = core::world::ErrorCode::timed_out},
      out);
  ASSERT_FALSE(news.empty());
  EXPECT_FALSE(core::base::get<core::drivers::Found>(news.back()).healthy);
}

TEST(PullProgress, ReadsAnErrorInEitherField) {
  for (const char* const line : {R"({"error":"denied"})", R"({"errorDetail":{"message":"denied"}})"}) {
    core::drivers::engine::PullProgress progress(core::Instant{});
    progress.take(std::string(line) + '\n');
    EXPECT_EQ(progress.error(), "denied");
  }
}

namespace engine = core::drivers::engine;

// Tests image handling in isolation, so that the test controls when each response arrives.
struct LateImageAnswers : testing::Test, engine::Dialect {
  using Call = core::world::CallEngine;
  std::vector<Question> questions(const engine::Api&) const override { return {}; }
  Call inspect_image(const engine::Api&, std::string_view) const override { return {}; }
  Call pull(const engine::Api&, const engine::ImageWish&) const override { return {}; }
  Call load(const engine::Api&, const engine::ImageWish&) const override { return {}; }
  Call create(const engine::Api&, const std::string&, boost::json::object, const engine::Image&) const override {
    return {};
  }
  bool has_address(const boost::json::object&) const override { return false; }

  void answer_last_call(std::uint16_t status, std::string body) {
    const auto call = core::base::get<Call>(effects.back()).call;
    EXPECT_TRUE(images.handle(turn, {.call = call, .status = status, .body = std::move(body)}));
  }

  const core::world::TaskKey web{"a1", "web"};
  core::world::Effects effects;
  std::vector<core::drivers::News> news;
  core::drivers::Out out{effects, news};
  engine::Turn turn{core::Now{}, out};
  engine::Api api{0, 5min};
  engine::Settings settings{.auth = {.helper = "slow"}};
  engine::Programs programs{0};
  engine::Images images{api, *this, settings, programs};
};

TEST_F(LateImageAnswers, OfACredentialHelperDoNotReachTheNextStartOfTheTask) {
  const auto want = [&] {
    images.want(turn, web, {.name = *engine::ImageName::parse("redis:7"), .fresh = true, .pull_timeout = 5min});
    return core::base::get<core::world::RunProgram>(effects.back()).token;
  };
  const auto first = want();
  images.cancel(turn, web);
  const auto second = want();
  programs.handle(turn, {.token = second, .output = R"({"Username":"me","Secret":"word"})"});
  programs.handle(turn, {.token = first, .error = "timed out"});
  ASSERT_TRUE(images.take_results().empty());
  answer_last_call(200, "");
  answer_last_call(200, R"({"Id":"sha256:1"})");
  const auto results = images.take_results();
  ASSERT_EQ(results.size(), 1U);
  EXPECT_EQ(results[0].image.id, "sha256:1");
}

TEST_F(LateImageAnswers, OfAFailedRemovalLeadToARetryAlsoIfAnotherTaskHasEnded) {
  images.hold(web, "sha256:1", true);
  images.release(turn, web);
  turn.now.instant += settings.gc.image_delay;
  images.wake(turn);
  ASSERT_EQ(effects.size(), 1U);
  images.release(turn, {"a2", "other"});
  answer_last_call(500, "");
  EXPECT_TRUE(images.deadline() == turn.now.instant + 3s);
}

}  // namespace
}  // namespace tests
