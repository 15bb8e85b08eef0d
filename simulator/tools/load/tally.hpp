// Collects and formats the statistics of a load test.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/world/process.hpp"

namespace simulator::load {

struct Tally {
  std::uint64_t clients = 0;
  std::uint64_t registered = 0;
  std::uint64_t watching = 0;  // clients with a blocking query open for their allocations
  std::uint64_t tasks_started = 0;
  std::uint64_t tasks_ended = 0;
  std::vector<core::Duration> heartbeats;  // round-trip times
  std::uint64_t heartbeats_failed = 0;
  std::uint64_t connections_lost = 0;
  core::Duration longest_lag{};                   // maximum time by which the simulation lagged behind real time
  std::map<std::string, std::uint64_t> problems;  // how often the clients logged each warning or error

  void note(const core::world::Logged& line);
  /// The problem that was logged most often; empty when there was none.
  std::string commonest_problem() const;
};

/// Formats a progress line. Latencies cover the heartbeats from index `first_heartbeat` onward.
std::string progress_line(const Tally& tally, core::Duration elapsed, std::size_t first_heartbeat, bool as_json);
/// Formats the final summary, including this process's CPU time and memory use.
std::string summary(const Tally& tally, core::Duration elapsed, bool as_json);

}  // namespace simulator::load
