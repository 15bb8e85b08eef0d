// Draws the settings of a Raft cluster, for `nomad-sim raft` and for the generators.
//
// `Source` is io_sim::Stream or core::Rng. The first value of each choice is the simplest.
#pragma once

#include <initializer_list>
#include <string>

#include "simulator/property/raft_cluster.hpp"

namespace simulator::property {

template <class T, class Source>
T one_of(Source& source, std::initializer_list<T> values) {
  return std::data(values)[source.below(values.size())];
}

/// Limits that are low enough for short histories to reach them. Appends those that it lowers to `text`.
template <class Source>
core::raft::Raft::Config draw_raft_limits(Source& source, std::string& text) {
  core::raft::Raft::Config limits;
  const auto lower = [&](const char* name, auto& limit, std::uint64_t low) {
    if (!source.chance(0.3)) return;
    limit = low;
    text += std::string(", ") + name + "=" + std::to_string(low);
  };
  lower("max_append_bytes", limits.max_append_bytes, 140);
  lower("max_inflight_bytes", limits.max_inflight_bytes, 280);
  lower("max_uncommitted_bytes", limits.max_uncommitted_bytes, 1400);
  lower("max_payload_bytes", limits.max_payload_bytes, 200);
  lower("max_commit_entries", limits.max_commit_entries, 2);
  lower("max_commit_bytes", limits.max_commit_bytes, 140);
  lower("max_trailing_bytes", limits.max_trailing_bytes, 140);
  lower("max_held_log_bytes", limits.max_held_log_bytes, 500);
  lower("snapshot_bytes_per_second", limits.snapshot_bytes_per_second, 50);
  lower("max_pending_reads", limits.max_pending_reads, 2);
  return limits;
}

/// A network, disks and background requests, but no faults of the cluster's own, and default limits.
template <class Source>
RaftOptions draw_raft_options(Source& source, std::size_t servers) {
  using namespace std::chrono_literals;
  RaftOptions options = RaftOptions::quiet(servers);
  if (source.chance(0.3)) options.voters -= source.below(servers);
  options.loss = one_of(source, {0.0, 0.0, 0.02, 0.15});
  options.duplicates = one_of(source, {0.0, 0.0, 0.1});
  options.in_order = !source.chance(0.4);
  options.slowest_message = one_of(source, {1ms, 20ms, 20ms, 150ms});
  options.slowest_disk = one_of(source, {1ms, 20ms, 20ms, 250ms});
  options.groups_syncs = source.chance(0.5);
  options.slowest_wake = one_of(source, {0ms, 5ms});
  options.snapshot_failures = one_of(source, {0.0, 0.3});
  options.between_proposals = one_of(source, {0ms, 0ms, 400ms});
  options.between_reads = one_of(source, {0ms, 200ms, 50ms});
  options.max_append_entries = one_of<std::size_t>(source, {256, 16, 3, 1});
  options.max_inflight = one_of<std::size_t>(source, {8, 2, 1});
  options.snapshot_every = one_of<std::uint64_t>(source, {0, 0, 1, 7, 60});
  options.trailing_logs = one_of<std::uint64_t>(source, {0, 3, 40});
  return options;
}

enum class RaftFeatures { faults, members, snapshots };  // each includes those before it

/// A history of `steps` steps. Many are sequences, because independent faults rarely line up in these ways.
RaftOperations draw_raft_operations(core::Rng& rng, std::size_t servers, std::size_t steps, RaftFeatures features);

}  // namespace simulator::property
