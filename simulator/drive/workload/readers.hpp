// The requests of the workload feature `readers`. The rules in rules/readers judge what becomes of them.
#pragma once

#include <functional>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

/// Keeps one event stream open on each server of the first region.
void follow_events(Cluster& cluster, TrueTime from, TrueTime until, io_sim::Stream chance);

/// Sends a write through another agent, and calls `then` when the leader has logged it but cannot have responded.
void during_forwarded_write(Cluster& cluster, std::size_t region, const std::function<void()>& then);

}  // namespace simulator
