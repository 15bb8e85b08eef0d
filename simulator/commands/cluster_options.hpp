// The options of `nomad-sim run` that put a campaign on a Nomad cluster.
#pragma once

#include <string>

#include "simulator/options.hpp"
#include "simulator/shards/settings.hpp"

namespace simulator::commands {

void add_cluster_options(Options& options, shards::ClusterSettings& settings);

/// After parsing: empty, or a sentence that says which options do not go together.
std::string check_cluster_options(const Options& options);

}  // namespace simulator::commands
