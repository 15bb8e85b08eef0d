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

TEST_F(EventGaps, EventsWaitWhileAWorkerSerializesEarlierOnes) {
  io_sim::Timings slow = timings();
  slow.step = 5us;
  start(1, slow);
  constexpr int jobs = 200;  // too many for the event loop
  for (int i = 0; i < jobs; ++i) register_job("job-" + std::to_string(i), 1);
  run(1s);
  const std::string next = std::to_string(server(0).state().index() + 1);
  const auto stream = ask(0, "GET", "/v1/event/stream?topic=Job&topic=Variable&index=" + next);
  ASSERT_EQ(answer(0, "PUT", "/v1/system/gc").status, 200);
  ASSERT_TRUE(wait_for([&] { return server(0).state().job_count() == 0; }));
  constexpr int writes = 150;  // more than the server's buffer holds
  for (int i = 0; i < writes; ++i)
    ASSERT_EQ(answer(0, "PUT", "/v1/var/v" + std::to_string(i), R"({"Items":{"a":"b"}})").status, 200);
  run(20s);
  ASSERT_FALSE(stream->over);
  ASSERT_EQ(answer(0, "PUT", "/v1/operator/snapshot", answer(0, "GET", "/v1/operator/snapshot").body).status, 200);
  const auto count = [&](std::string_view type) {
    int found = 0;
    for (auto at = stream->body.find(type); at != std::string::npos; at = stream->body.find(type, at + 1)) ++found;
    return found;
  };
  EXPECT_EQ(count("JobBatchDeregistered"), jobs);
  EXPECT_EQ(count("VariableUpdated"), writes);
}

TEST_F(EventGaps, EventsOfOtherTopicsDoNotDelayAStream) {
  io_sim::Timings slow = timings();
  slow.step = 5us;  // 200 events take five seconds
  start(1, slow);
  for (int i = 0; i < 200; ++i) register_job("job-" + std::to_string(i), 1);
  run(1s);
  const std::string next = std::to_string(server(0).state().index() + 1);
  const auto stream = ask(0, "GET", "/v1/event/stream?topic=Variable&index=" + next);
  ASSERT_EQ(answer(0, "PUT", "/v1/system/gc").status, 200);
  ASSERT_TRUE(wait_for([&] { return server(0).state().job_count() == 0; }));
  ASSERT_EQ(answer(0, "PUT", "/v1/var/v", R"({"Items":{"a":"b"}})").status, 200);
  // A restore ends the stream at once, and drops what is still queued.
  ASSERT_EQ(answer(0, "PUT", "/v1/operator/snapshot", answer(0, "GET", "/v1/operator/snapshot").body).status, 200);
  EXPECT_TRUE(stream->body.contains("VariableUpdated")) << stream->body;
}

}  // namespace
}  // namespace core::agent
