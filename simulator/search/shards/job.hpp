// Builds the batch job for one attempt to run a shard.
#pragma once

#include <map>
#include <string>

#include "agent/cli/json.hpp"
#include "simulator/search/shards/messages.hpp"
#include "simulator/search/shards/settings.hpp"

namespace simulator::shards {

inline constexpr const char* task_name = "shard";

/// Maps the ID of each node that cannot run shards to the reason.
using ExcludedNodes = std::map<std::string, std::string>;

/// Returns the job in API format. Restarts and rescheduling are disabled, because each attempt is a separate job.
agent::cli::Json shard_job(const std::string& id, const ShardRequest& request, const ClusterSettings& settings,
                           const ExcludedNodes& excluded);

}  // namespace simulator::shards
