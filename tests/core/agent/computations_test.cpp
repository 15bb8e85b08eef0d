// Tests requests that run off the event loop: their scheduling, and concurrent state changes.
#include "core/agent/requests/computations.hpp"

#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

using namespace std::chrono_literals;

ApiRequest large_request(std::uint64_t number, const std::string& token) {
  ApiRequest out;
  out.caller.http = {number};
  out.request.headers["x-nomad-token"] = token;
  out.is_large = true;
  return out;
}

void enqueue(Computations& computations, std::uint64_t number, const std::string& token) {
  ApiRequest request = large_request(number, token);
  ASSERT_TRUE(computations.enqueue(request));
}

std::vector<std::uint64_t> take_all(Computations& computations) {
  std::vector<std::uint64_t> out;
  while (const auto next = computations.take_next()) out.push_back(next->request.caller.http.value);
  return out;
}

TEST(Computations, TokensTakeTurns) {
  Computations computations;
  for (const std::uint64_t number : {1U, 2U, 3U}) enqueue(computations, number, "busy");
  enqueue(computations, 4, "quiet");
  EXPECT_EQ(take_all(computations), (std::vector<std::uint64_t>{1, 4, 2, 3}));
}

TEST(Computations, ACallerWhoLeavesGivesUpHisTurn) {
  Computations computations;
  enqueue(computations, 1, "a");
  enqueue(computations, 2, "b");
  computations.cancel({.one = large_request(1, "a").caller});
  EXPECT_EQ(take_all(computations), std::vector<std::uint64_t>{2});
}

TEST(Computations, TheQueueIsBounded) {
  Computations computations;
  for (std::uint64_t number = 1; number <= Computations::max_waiting_large; ++number)
    enqueue(computations, number, "a");
  ApiRequest one_more = large_request(0, "a");
  EXPECT_FALSE(computations.enqueue(one_more));
  ASSERT_TRUE(computations.take_next());
  EXPECT_TRUE(computations.enqueue(one_more));
}

using ComputedRequests = Servers;

// The query reads the state before the write, and starts to wait only after the write.
TEST_F(ComputedRequests, ABlockingQueryDoesNotMissAWriteDuringItsComputation) {
  start(1);
  register_job("first", 1);
  for (int offset = 0; offset < 200; ++offset) {
    const std::string index = answer(0, "GET", "/v1/jobs").headers.at("X-Nomad-Index");
    ask(0, "PUT", "/v1/jobs", job_of("job-" + std::to_string(offset), 1));
    run(offset * 20us);
    const auto query = ask(0, "GET", "/v1/jobs?wait=5m&index=" + index);
    ASSERT_TRUE(wait_for([&] { return query->over; }, 1s)) << offset;
    run(100ms);
  }
}

}  // namespace
}  // namespace core::agent
