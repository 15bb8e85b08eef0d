// The small world of `nomad-sim gossip`: generated operations on a property::GossipPool.
#pragma once

#include "simulator/property/gossip_history.hpp"
#include "simulator/worlds/small_world.hpp"

namespace simulator::worlds {

extern const SmallWorld gossip_world;

/// The history that gossip_world runs for these choices.
property::GossipHistory draw_gossip_history(io_sim::Choices& choices, std::size_t max_steps);

}  // namespace simulator::worlds
