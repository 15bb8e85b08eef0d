// Simulated clients against real servers: production's agents on simulated hosts, in real time, over real sockets.
#pragma once

#include <atomic>
#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace simulator::load {

struct LoadSettings {
  std::uint64_t clients = 0;
  std::vector<std::string> servers;  // "host[:port]" of their RPC ports
  core::Duration time = std::chrono::minutes(1);
  std::uint64_t starts_per_second = 500;
  std::string region = "global";
  std::string datacenter = "dc1";
  std::string node_pool = "load";
  std::string name = "load";  // the nodes are NAME-1, NAME-2, ...
  std::uint64_t cpu_mhz = 4000;
  std::uint64_t memory_mb = 8192;
  core::Duration report_interval = std::chrono::seconds(10);
  bool json = false;
};

/// Runs until the time is over or `stop` is set, and prints progress and a summary on standard output. True when all
/// clients have registered. The error is a sentence that says what the operator has to change.
std::expected<bool, std::string> run(const LoadSettings& settings, const std::atomic<bool>& stop);

}  // namespace simulator::load
