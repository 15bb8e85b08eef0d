// The feature `moves`: the cluster's state is imported as if it came from a paused cluster of HashiCorp's Nomad.
//
// The clients keep their tasks and records, as adopted machines do. A client that is away at the import is a machine
// that has not moved: it arrives with the step `return`, is given up, or stays away until the end.
#pragma once

#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Sometimes cuts a node off, imports the state, or gives up an awaited node. Otherwise returns nullopt.
Drawn move_cluster(Scene& scene);

}  // namespace simulator::generated
