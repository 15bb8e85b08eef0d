// Where and how the shards of a campaign run.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace simulator::shards {

inline constexpr std::uint64_t default_shard_seeds = 250;

struct ClusterSettings {
  std::vector<std::string> addresses;  // of agents of one cluster; at least one
  std::string worker;                  // a path on the workers, or a URL; empty: the path of this program
  std::string driver = "raw_exec";
  std::string node_pool;          // empty: the namespace's default
  std::uint64_t parallel = 32;    // jobs that exist at once, running or queued
  std::uint64_t memory_mb = 512;  // for each thread
  /// How long the API may fail, no shard may find a node, or a shard may finish no run.
  std::chrono::nanoseconds patience = std::chrono::minutes(2);
};

}  // namespace simulator::shards
