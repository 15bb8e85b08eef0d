// Where and how the shards of a campaign run.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace simulator::shards {

inline constexpr std::uint64_t default_shard_seeds = 250;

struct ClusterSettings {
  std::vector<std::string> addresses;  // one or more agent addresses in the same cluster
  std::string worker;                  // path on the workers, or a URL; defaults to this program's path
  std::string driver = "raw_exec";
  std::string node_pool;          // empty means the namespace's default pool
  std::uint64_t parallel = 32;    // maximum number of running or queued jobs
  std::uint64_t memory_mb = 512;  // memory reserved for each thread of a shard
  /// How long to wait for the API to recover, for any shard to be placed, or for a shard to finish its next run.
  std::chrono::nanoseconds patience = std::chrono::minutes(2);
};

}  // namespace simulator::shards
