// Example 3: whatever happens to a gossip pool, all members see the truth once the faults are over.
#include <iostream>

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "simulator/property/generators.hpp"
#include "simulator/property/gossip_pool.hpp"

using namespace simulator::property;

TEST(GossipExample, ConvergesOnceTheFaultsAreOver) {
  Campaign campaign;
  EXPECT_TRUE(rc::check([&] {
    const std::size_t members = *rc::gen::element<std::size_t>(3, 4, 5, 6, 8);
    const GossipOperations operations = *gossip_operations(members);
    const std::vector<std::uint64_t> chance = *numbers();

    GossipPool pool = GossipPool::of(members, Draws(chance));
    pool.apply(operations);

    RC_ASSERT(pool.violation() == "");  // LEFT and NOFALSE, after every event
    RC_ASSERT(pool.settle() == "");     // VIEW within ten minutes, then RATE and LEFT
    campaign.add(pool);
  }));
  std::cout << campaign.report();
}
