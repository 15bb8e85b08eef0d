// Runs simulated clients against real servers. The clients are production agents on simulated hosts, running in real
// time over real sockets.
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
  std::vector<std::string> servers;  // RPC addresses as "host[:port]"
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
  bool light = false;  // see light_allocs.hpp
};

/// Runs until the time limit or until `stop` is set, and prints progress and a summary to standard output. Returns true
/// if all clients registered. An error describes what the operator must change.
std::expected<bool, std::string> run(const LoadSettings& settings, const std::atomic<bool>& stop);

}  // namespace simulator::load
