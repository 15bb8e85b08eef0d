// Tests the next step of a CSI claim.
#include "core/server/leader/csi_claims.hpp"

#include "tests/core/server/decision_table.hpp"

namespace tests::csi_claims {
namespace {

using core::server::CsiClaims;
using model::CsiClaimState;

struct Claimed : testing::Test {
  DutyBench<CsiClaims> bench;
  World& world = bench.world;
  model::CsiClaim claim;

  Claimed() {
    world.add_nodes(1);
    world.run(make_job("web", 1));
    claim.alloc_id = world.live("web").at(0)->id;
    claim.node_id = "n0";
    claim.mode = {.attachment_mode = "file-system", .access_mode = "single-node-writer"};
    model::CsiVolume volume;
    volume.namespace_ = "default";
    volume.id = "data";
    volume.plugin_id = "disks";
    volume.requested_capabilities = {claim.mode};
    world.apply(state::PutCsiVolume{volume, world.now});
    advance(CsiClaimState::taken);
  }
  void advance(CsiClaimState to) {
    claim.state = to;
    EXPECT_EQ(bench.apply(state::ChangeCsiClaim{"default", "data", claim, world.now}), "");
  }
  void stop() {
    world.apply(state::DeregisterJob{"default", "web", false, std::nullopt, world.now});
    world.process(world.new_eval("web", model::EvalTrigger::job_deregister));
  }
  void end() { world.report(claim.alloc_id, model::ClientStatus::complete); }
  void lose_node() { bench.apply(state::UpdateNodeStatus{"n0", model::NodeStatus::down, std::nullopt, {}, world.now}); }
};

TEST_F(Claimed, Decides) {
  expect_decisions<CsiClaims>(world, {
                                         {"it is taken", {}, "attached"},
                                         {"its allocation has ended before it was attached", [&] { end(); }, "call"},
                                     });
  advance(CsiClaimState::attached);
  expect_decisions<CsiClaims>(world,
                              {
                                  {"it is in use", {}, ""},
                                  {"its allocation is stopping", [&] { stop(); }, ""},
                                  {"its node is down, but its allocation is not stopped", [&] { lose_node(); }, ""},
                                  {"its allocation is stopped and its node is down",
                                   [&] {
                                     stop();
                                     lose_node();
                                   },
                                   "unmounted"},
                                  {"its allocation has ended", [&] { end(); }, "call"},
                                  {"it is unmounted", [&] { advance(CsiClaimState::unmounted); }, "released"},
                              });
}

TEST_F(Claimed, WaitsForAControllerThatIsMissing) {
  claim.needs_controller = true;
  advance(CsiClaimState::unmounted);
  for (const core::Duration backoff : {100ms, 200ms, 400ms}) {
    bench.wait(bench.duty.deadline() - bench.now().instant);
    EXPECT_TRUE(bench.proposed.empty());
    EXPECT_EQ(bench.duty.deadline(), bench.now().instant + backoff);
  }
}

}  // namespace
}  // namespace tests::csi_claims
