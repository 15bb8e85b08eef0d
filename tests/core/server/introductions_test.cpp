// With strict enforcement, a node needs an introduction token to join a new node pool.
#include <gtest/gtest.h>

#include "core/keyring/identities.hpp"
#include "core/keyring/node_identities.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/server/leader/nodes.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace tests::introductions {
namespace {

namespace keyring = core::keyring;

/// Returns true if a node can register in `pool` with the identity that it had in the pool "lab".
bool is_admitted(bool is_known, const std::string& pool, const std::string& introduced_to) {
  DutyBench<core::server::Nodes> bench;
  bench.settings().introduction.enforcement = "strict";
  World& world = bench.world;
  world.apply(keyring::rotation(world.state, keyring::make_root_key("secret", "key", world.now), false, world.now));
  model::Node node = make_node("n0");
  node.node_pool = "lab";
  if (is_known) world.add(node);
  const keyring::Issuer issuer{"global", ""};
  keyring::Signer signer;
  core::wire::rpc::NodeRegister request;
  request.identity = signer.sign(world.state, keyring::node_claims(node, 1h, issuer, "identity", world.now));
  if (!introduced_to.empty())
    request.introduction =
        signer.sign(world.state, keyring::introduction_claims("", introduced_to, 1h, issuer, "token", world.now));
  node.node_pool = pool;
  request.node = std::make_shared<const model::Node>(node);
  core::world::Effects of_world;
  std::vector<core::server::Output> outputs;
  std::vector<state::Touched> touched;
  core::server::Effects effects{of_world, outputs, touched};
  bench.duty.serve(bench.now(), {}, request, effects);
  return !bench.proposed.empty();
}

TEST(Introductions, AreNeededToChangeThePool) {
  for (const bool is_known : {true, false}) {
    SCOPED_TRACE(is_known ? "known" : "collected");
    EXPECT_TRUE(is_admitted(is_known, "lab", ""));
    EXPECT_FALSE(is_admitted(is_known, "prod", ""));
    EXPECT_FALSE(is_admitted(is_known, "prod", "lab"));
    EXPECT_TRUE(is_admitted(is_known, "prod", "prod"));
  }
}

}  // namespace
}  // namespace tests::introductions
