// The small world of `nomad-sim raft`: generated faults and requests on a property::RaftCluster.
#pragma once

#include "simulator/worlds/small_world.hpp"

namespace simulator::worlds {

extern const SmallWorld raft_world;

}  // namespace simulator::worlds
