// Tests the order of a client's reports and its node's expiry in the log.
#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "core/server/leader/nodes.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace tests::node_expiry {
namespace {

// The plans for a node that is down would miss a later report, and mark an allocation as unknown that has ended.
TEST(NodeExpiry, IsNotFollowedByAReportOfItsNode) {
  DutyBench<core::server::Nodes> bench;
  bench.world.add_nodes(1);
  bench.world.run(make_job("job", 1));
  model::Allocation alloc = *bench.world.live("job").at(0);
  alloc.client_status = model::ClientStatus::complete;
  const auto report = [&](std::uint64_t number) {
    core::world::Effects world;
    std::vector<core::server::Output> outputs;
    std::vector<state::Touched> touched;
    core::server::Effects effects{world, outputs, touched};
    bench.duty.serve(bench.now(), {}, core::wire::rpc::AllocsUpdate{"n0", "n0-secret", {alloc}, 1, number}, effects);
  };
  bench.begin();
  bench.wait(bench.duty.deadline() - bench.now().instant - 1ms);
  report(1);
  bench.wait(1ms);
  report(2);
  bench.wait(1s);
  ASSERT_EQ(bench.proposed.size(), 2U);
  EXPECT_TRUE(core::base::holds_alternative<state::UpdateAllocsFromClient>(bench.proposed[0].first));
  EXPECT_TRUE(core::base::holds_alternative<state::UpdateNodeStatus>(bench.proposed[1].first));

  bench.refuse();
  report(3);
  bench.wait(1s);
  bench.commit();
  EXPECT_EQ(bench.state().alloc(alloc.id)->client_status, model::ClientStatus::complete);
}

}  // namespace
}  // namespace tests::node_expiry
