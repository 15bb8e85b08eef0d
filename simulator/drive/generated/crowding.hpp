// The feature `crowding`: plain services that fill the nodes, jobs that evict them, and lower counts.
#pragma once

#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Registers the scene's job if it is missing, and sometimes changes its count. Otherwise returns nullopt.
Drawn crowd(Scene& scene);

}  // namespace simulator::generated
