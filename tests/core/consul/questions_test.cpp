// Tests that templates share identical Consul queries, and that each query is repeated with the index of its last
// response.
#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

#include "core/consul/questions.hpp"

namespace tests {
namespace {

using namespace core;

struct Asking {
  consul::Questions questions;
  consul::Connection connection{{}, consul::Asker::client};
  Rng rng{1};
  Now now{{1'000'000'000}, {}};

  std::vector<world::CallHttp> due() {
    world::Effects effects;
    questions.put_due(now, connection, effects);
    std::vector<world::CallHttp> out;
    for (const world::Effect& effect : effects) out.push_back(core::base::get<world::CallHttp>(effect));
    return out;
  }
  std::size_t answer(world::WorkToken token, std::uint16_t status, const std::string& index, const std::string& body) {
    const auto heard = questions.answered(
        now, {.token = token, .status = status, .headers = {{"x-consul-index", index}}, .body = body, .error = {}},
        rng);
    return heard ? heard->size() : 99;
  }
};

const world::TaskKey one{"alloc-1", "t"}, two{"alloc-2", "t"};

TEST(ConsulQuestions, AreAskedOnceForAll) {
  Asking asking;
  EXPECT_EQ(asking.questions.ask("/v1/kv/a", one), nullptr);
  EXPECT_EQ(asking.questions.ask("/v1/kv/a", two), nullptr);
  const auto calls = asking.due();
  ASSERT_EQ(calls.size(), 1U);
  EXPECT_EQ(calls[0].url, "http://127.0.0.1:8500/v1/kv/a?index=0&wait=60s&stale");
  EXPECT_TRUE(asking.due().empty());
  EXPECT_EQ(asking.questions.deadline(), Instant::never());
  EXPECT_EQ(asking.answer(calls[0].token, 200, "7", "[1]"), 2U);
  EXPECT_EQ(*asking.questions.ask("/v1/kv/a", one), boost::json::parse("[1]"));

  asking.now.instant = asking.questions.deadline();
  const auto again = asking.due();
  ASSERT_EQ(again.size(), 1U);
  EXPECT_TRUE(again[0].url.ends_with("?index=7&wait=60s&stale"));
  EXPECT_EQ(asking.answer(again[0].token, 200, "7", "[1]"), 0U);  // the result is unchanged
}

TEST(ConsulQuestions, KnowWhatIsNotThere) {
  Asking asking;
  asking.questions.ask("/v1/kv/a", one);
  EXPECT_EQ(asking.answer(asking.due().at(0).token, 404, "1", ""), 1U);
  EXPECT_TRUE(asking.questions.ask("/v1/kv/a", one)->is_null());
}

TEST(ConsulQuestions, AreAskedAgainAfterAFailureAndNotForNobody) {
  Asking asking;
  asking.questions.ask("/v1/kv/a", one);
  EXPECT_EQ(asking.answer(asking.due().at(0).token, 500, "", "no leader"), 1U) << "the task logs the failure";
  EXPECT_GT(asking.questions.deadline(), asking.now.instant);
  EXPECT_LT(asking.questions.deadline(), asking.now.instant + 10s);
  asking.questions.forget("/v1/kv/a", one);
  EXPECT_EQ(asking.questions.deadline(), Instant::never());
}

TEST(ConsulQuestions, DoNotTakeTheNotFoundOfAProxyForAnEmptyList) {
  Asking asking;
  asking.questions.ask("/v1/health/service/web", one);
  EXPECT_EQ(asking.answer(asking.due().at(0).token, 404, "", "no route"), 1U);
  EXPECT_EQ(asking.questions.ask("/v1/health/service/web", one), nullptr);
}

TEST(ConsulQuestions, EndTheirRequestWithTheLastAsker) {
  Asking asking;
  asking.questions.ask("/v1/kv/a", one);
  asking.questions.ask("/v1/kv/a", two);
  const world::WorkToken call = asking.due().at(0).token;
  asking.questions.forget("/v1/kv/a", one);
  EXPECT_EQ(asking.questions.deadline(), Instant::never());
  asking.questions.forget("/v1/kv/a", two);
  ASSERT_LE(asking.questions.deadline(), asking.now.instant);
  world::Effects effects;
  asking.questions.put_due(asking.now, asking.connection, effects);
  ASSERT_EQ(effects.size(), 1U);
  EXPECT_EQ(core::base::get<world::EndWork>(effects[0]).token, call);
  EXPECT_EQ(asking.questions.deadline(), Instant::never());
}

}  // namespace
}  // namespace tests
