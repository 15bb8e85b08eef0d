// The feature `crowding`: plain services that fill the nodes, jobs that evict them, and lower counts.
#pragma once

#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Registers the first missing job, or sometimes disturbs or scales the scene's job. Otherwise returns nullopt.
Drawn crowd(Scene& scene);

}  // namespace simulator::generated
