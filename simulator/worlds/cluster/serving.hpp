// The simulator's one definition of "serving". It reads the hosts and the network, and nothing that an agent believes.
// It keeps no state, so it costs nothing until it is called.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/state/state.hpp"
#include "io-sim/clock.hpp"
#include "io-sim/network.hpp"

namespace simulator {

class Cluster;

struct ServingTruth {
  enum class Status { serving, not_running, unreachable, checks_failing };

  Status status = Status::not_running;
  /// `status` has held at least since this time.
  io_sim::TrueTime since{};
  /// Whether any task of the allocation has a process, even one that is stopping.
  bool has_process = false;
  std::optional<io_sim::NodeId> host{};

  bool serves() const { return status == Status::serving; }
};

/// An allocation serves if its main tasks run and have received no fatal signal, its host is reachable, and its checks
/// would pass now, apart from those with `on_update = "ignore"`. Only the ID, the node name and the job of `alloc` are
/// read.
ServingTruth serving_truth(const Cluster& cluster, const core::model::Allocation& alloc);
/// The same, for a caller that knows the host.
ServingTruth serving_truth(const Cluster& cluster, io_sim::NodeId host, const core::model::Allocation& alloc);

/// Whether the network connects the host with most server machines of its region, directly or through one of them.
/// It does not matter whether the agents run.
bool is_reachable(const Cluster& cluster, io_sim::NodeId host);

/// Whether any result of serving_truth() may have changed at or after `since`. It is cheaper than asking for all of
/// them.
bool may_have_changed(const Cluster& cluster, io_sim::TrueTime since);

struct InstanceCounts {
  std::uint64_t running = 0;
  std::uint64_t serving = 0;
};
/// Counts a job's allocations on the hosts. Those that the servers have told to stop get no requests and do not count.
InstanceCounts count_instances(const Cluster& cluster, const core::state::State& state, const std::string& namespace_,
                               const std::string& job_id);

}  // namespace simulator
