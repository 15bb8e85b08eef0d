// Scenarios for measuring the simulator's run time (sim_bench.cpp) and heap allocations (tests/simulator/cost).
#pragma once

#include <cstddef>
#include <string>

#include <fmt/format.h>

namespace tests {

/// Five servers and a number of clients. A job is scaled to a count between `low` and `high`, `changes` times a second.
struct SimulatedLoad {
  std::size_t clients = 0;
  int seconds = 180;
  double changes = 1;
  int low = 5;
  int high = 15;
};

inline std::string busy_cluster(const SimulatedLoad& load) {
  const std::string timeline =
      load.changes <= 0
          ? ""
          : fmt::format("timeline:\n  - {{every: {}us, from: 30s, run: jobs/fleet.nomad, count: {}..{}}}\n",
                        static_cast<long>(1e6 / load.changes), load.low, load.high);
  return fmt::format("cluster: {{servers: 5, clients: {}}}\n{}until: {}s\nconverges: false\n", load.clients, timeline,
                     load.seconds);
}

// Frequent faults of every kind, as in a typical run of a bug search.
inline constexpr const char* fault_laden_servers =
    "cluster: {servers: 5, clients: 0}\n"
    "network: {latency: 200us..5ms, loss: 0..2%, duplication: 1%, reordering: 1%}\n"
    "disks: {write: 50us..200us, sync: 200us..4ms, slow: 1%, slow_by: 50ms}\n"
    "clocks: {drift: 0.01%, offset: 500ms}\n"
    "timeline:\n"
    "  - {every: 1s, from: 5s, run: jobs/fleet.nomad, count: 0..1}\n"
    "  - {every: 3s..9s, from: 5s, crash: 1 random server, for: 1s..4s}\n"
    "  - {every: 8s..20s, from: 8s, power_loss: 1 random server, for: 1s..4s}\n"
    "  - {every: 5s..15s, from: 5s, partition: a minority of servers | rest, for: 1s..6s}\n"
    "  - {every: 9s..20s, from: 9s, pause: leader, for: 1s..4s}\n"
    "  - {every: 10s..20s, from: 10s, slow: 1 random server, by: 20ms, for: 3s}\n"
    "  - {every: 20s..30s, from: 10s, clock: 1 random server, step: 1s..10s}\n"
    "until: 60s\n"
    "converges: false\n";

}  // namespace tests
