// Tests what `nomad node drain` says about a node's allocations when the drain ends.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

std::string end_of_drain(const std::string& node_status, const std::string& alloc_status) {
  const std::string id = "708a8a92-1686-4c2d-9d8a-1f0d4c0f8a11";
  const std::string node = fmt::format(R"({{"ID": "{}", "Status": "{}"}})", id, node_status);
  Fake fake;
  fake.answer("GET /v1/nodes", "[" + node + "]");
  fake.answer("GET /v1/node/" + id, node);
  fake.answer("PUT /v1/node/" + id + "/drain", "{}");
  fake.answer("GET /v1/node/" + id + "/allocations",
              fmt::format(R"([{{"ID": "a", "DesiredStatus": "stop", "ClientStatus": "{}"}},
                              {{"ID": "b", "DesiredStatus": "stop", "ClientStatus": "complete"}}])",
                          alloc_status));
  EXPECT_EQ(fake.run({"node", "drain", "-enable", "-yes", id}), 0) << fake.err;
  return fake.both;
}

TEST(NodeDrain, DoesNotCallAllocationsStoppedThatTheirClientHasNotReported) {
  for (const auto& [node, alloc] : {std::pair("disconnected", "unknown"), {"down", "lost"}, {"ready", "running"}}) {
    const std::string said = end_of_drain(node, alloc);
    EXPECT_FALSE(said.contains("have stopped")) << said;
    EXPECT_TRUE(said.contains("has not confirmed the end of 1 of its allocations")) << said;
  }
}

TEST(NodeDrain, CallsEndedAllocationsStopped) {
  for (const auto& [node, alloc] : {std::pair("down", "complete"), {"ready", "failed"}, {"ready", "lost"}}) {
    const std::string said = end_of_drain(node, alloc);
    EXPECT_TRUE(said.contains("have stopped")) << said;
    EXPECT_FALSE(said.contains("has not confirmed")) << said;
  }
}

}  // namespace
}  // namespace tests::cli
