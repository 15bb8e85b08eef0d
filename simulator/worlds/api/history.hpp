// The small world of `nomad-sim api`: generated API users and one real agent in dev mode, with ACLs enabled.
#pragma once

#include "simulator/worlds/small_world.hpp"

namespace simulator::worlds {

extern const SmallWorld api_world;

}  // namespace simulator::worlds
