// Tests how long the leader waits for the heartbeats of a large cluster.
#include <gtest/gtest.h>

#include "core/server/leader/heartbeats.hpp"

namespace core::server {
namespace {

TEST(NodeTtls, ALateDuplicateOfAHeartbeatShortensNoTtl) {
  Rng rng(1);
  for (int round = 0; round < 20; ++round) {
    Heartbeats heartbeats({.min_ttl = 60s}, rng);
    const Duration told = heartbeats.heard({}, "node");
    heartbeats.heard({Instant{} + 5s}, "node");
    EXPECT_GE(heartbeats.deadline(), Instant{} + told + 10s);
  }
}

TEST(NodeTtls, ANewLeaderOutwaitsEveryTtlThatTheLastOneGave) {
  Rng rng(1);
  for (const std::size_t nodes : {3U, 3'000U, 10'000U}) {
    Heartbeats last({}, rng);
    Duration longest{};
    for (std::size_t node = 0; node < 2 * nodes; ++node)
      longest = std::max(longest, last.heard({}, std::to_string(node % nodes)));
    for (const auto outage : {std::optional<Duration>(1s), std::optional<Duration>()}) {
      Heartbeats next({.adapts_failover_ttl = true}, rng);
      next.plan_failover(nodes, outage);
      next.inherit({}, "0");
      EXPECT_GE(next.deadline(), Instant{} + longest + 10s) << nodes;
    }
  }
}

}  // namespace
}  // namespace core::server
