// An event stream ends instead of skipping events.
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

using EventGaps = Servers;

TEST_F(EventGaps, AStreamDeliversABurstAndEndsAtARestore) {
  start(1);
  const auto stream = ask(0, "GET", "/v1/event/stream?topic=Variable");
  constexpr int writes = 250;  // more than the buffer holds
  for (int i = 0; i < writes; ++i) ask(0, "PUT", "/v1/var/v" + std::to_string(i), R"({"Items":{"a":"b"}})");
  run(1s);
  EXPECT_FALSE(stream->over);
  ASSERT_EQ(answer(0, "PUT", "/v1/operator/snapshot", answer(0, "GET", "/v1/operator/snapshot").body).status, 200);
  EXPECT_EQ(std::ranges::count(stream->body, '\n'), writes + 1);
  EXPECT_TRUE(stream->body.ends_with("client should resubscribe\n"));
}

}  // namespace
}  // namespace core::agent
