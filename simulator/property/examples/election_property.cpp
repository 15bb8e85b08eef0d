// Example 1: whatever happens to a cluster, Raft's rules hold, and afterwards there is a leader.
#include <iostream>

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "simulator/property/generators.hpp"
#include "simulator/property/raft_cluster.hpp"

using namespace simulator::property;

TEST(ElectionExample, HasOneLeaderATermAndOneInTheEnd) {
  Campaign campaign;
  EXPECT_TRUE(rc::check([&] {
    const std::size_t servers = *rc::gen::element<std::size_t>(3, 5, 4, 2, 1);
    const RaftOptions options = *raft_options(servers);
    const RaftOperations operations = *raft_operations_with_snapshots(servers);

    RaftCluster cluster(options);
    cluster.apply(operations);

    RC_ASSERT(cluster.violation() == "");        // the safety rules, after every event
    RC_ASSERT(cluster.heal_and_settle() == "");  // HEAL, once all faults are over
    campaign.add(cluster);
  }));
  std::cout << campaign.report();
}
