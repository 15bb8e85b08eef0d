// Defines the options of `nomad-sim run` that run a campaign on a Nomad cluster.
#pragma once

#include <string>

#include "simulator/options.hpp"
#include "simulator/search/shards/settings.hpp"

namespace simulator::commands {

void add_cluster_options(Options& options, shards::ClusterSettings& settings);

/// Call after parsing. Returns an error if the combination of options is invalid, otherwise an empty string.
std::string check_cluster_options(const Options& options);

}  // namespace simulator::commands
