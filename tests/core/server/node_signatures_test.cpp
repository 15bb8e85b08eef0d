// Signing the identities of many nodes does not overload the leader.
#include <gtest/gtest.h>

#include "core/keyring/root_keys.hpp"
#include "core/server/leader/nodes.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace tests::node_signatures {
namespace {

namespace rpc = core::wire::rpc;
namespace server = core::server;

TEST(NodeSignatures, AreLimitedAtOnceAndKeepUpWithHeartbeats) {
  constexpr int nodes = 200;
  DutyBench<server::Nodes> bench;
  bench.world.add_nodes(nodes);
  bench.world.apply(core::keyring::rotation(
      bench.state(), core::keyring::make_root_key("secret", "key", bench.world.now), false, bench.world.now));
  const auto gets_identity = [&](int number) {
    core::world::Effects world;
    std::vector<server::Output> outputs;
    std::vector<state::Touched> touched;
    server::Effects effects{world, outputs, touched};
    const std::string id = "n" + std::to_string(number);
    bench.duty.serve(bench.now(), {},
                     rpc::NodeHeartbeat{.node_id = id, .secret_id = id + "-secret", .wants_identity = true}, effects);
    return !core::base::get<rpc::NodeHeard>(core::base::get<server::Reply>(outputs.at(0)).body).identity.empty();
  };
  std::vector<int> without;
  for (int number = 0; number < nodes; ++number)
    if (!gets_identity(number)) without.push_back(number);
  EXPECT_EQ(without.size(), nodes - 128U);
  for (const int number : without) {
    bench.wait(20ms);  // 50 heartbeats a second
    EXPECT_TRUE(gets_identity(number));
  }
}

}  // namespace
}  // namespace tests::node_signatures
