// The feature `gates`: jobs with dependencies and limits, bursts of dispatches, queues, and redeployments.
#pragma once

#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Returns nullopt if an ordinary step should be taken.
Drawn line_up(Scene& scene);

}  // namespace simulator::generated
