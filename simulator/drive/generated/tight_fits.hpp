// Services whose instances cannot always come back, and the steps that disturb such a group further.
#pragma once

#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Registers a service with about one instance for each node. Then it often drains a node, updates the service or
/// changes its count. Returns nullopt for the other steps, which take nodes away and crash tasks.
Drawn disturb_tight_fit(Scene& scene);

}  // namespace simulator::generated
