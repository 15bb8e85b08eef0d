// The batch job that runs one shard once.
#pragma once

#include <map>
#include <string>

#include "agent/cli/json.hpp"
#include "simulator/shards/messages.hpp"
#include "simulator/shards/settings.hpp"

namespace simulator::shards {

inline constexpr const char* task_name = "shard";

/// Nodes that cannot run shards: by node ID, a sentence that says why.
using ExcludedNodes = std::map<std::string, std::string>;

/// The job as the API takes it. Nomad neither restarts nor reschedules it: each attempt is a job of its own.
agent::cli::Json shard_job(const std::string& id, const ShardRequest& request, const ClusterSettings& settings,
                           const ExcludedNodes& excluded);

}  // namespace simulator::shards
