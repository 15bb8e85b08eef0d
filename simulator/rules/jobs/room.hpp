// Computes a group's resource needs and whether they fit on a node. A fit is reported only if it is certain. Groups
// that request claimed volumes or task networks are therefore never reported to fit.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/rules/jobs/promise.hpp"

namespace simulator::promises {

struct Amount {
  std::int64_t cpu_mhz = 0;
  std::int64_t memory_mb = 0;
  std::int64_t disk_mb = 0;

  Amount& operator+=(const Amount& more);
  bool is_within(const Amount& most) const;
};
/// Returns the peak resources that the group's tasks need on the node.
Amount needs_of(const model::TaskGroup& group, const model::Node& node);
/// Returns the node's resources that are available to allocations.
Amount capacity_of(const model::Node& node);
std::int64_t cores_of(const model::TaskGroup& group);

/// Returns the node's address on the host network, or nullopt if the node does not have that network.
std::optional<std::string> address_of(const model::Node& node, const std::string& host_network);
/// Whether the node's configuration reserves the port.
bool is_reserved(const model::Node& node, const std::string& address, std::int32_t port);
bool holds_port(const model::Allocation& alloc, const std::string& address, std::int32_t port);
bool holds_core(const model::Allocation& alloc, std::uint16_t core);
/// The cores that allocations may reserve.
std::vector<std::uint16_t> cores_of(const model::Node& node);

/// A hypothetical state with some allocations added and some removed.
struct Outlook {
  const State& state;
  Allocs added{};
  Allocs removed{};

  /// Returns the node's allocations that are not terminal on the client.
  Allocs of_node(const std::string& node_id) const;
  Allocs of_job(const model::Job& job) const;
};

/// Returns the allocations whose resources the change must not give away: those that should run, and those that an
/// earlier change stopped and whose tasks have not ended. An allocation that was lost holds nothing.
Allocs holders_on(const Change& change, const std::string& node_id);
/// Describes how the allocations exceed the node's CPU, memory or disk. Returns nullopt if they fit.
Wrong overcommitment(const model::Node& node, const Allocs& allocs);

/// Whether another allocation of the group certainly fits on the node, even if stopping allocations keep their
/// resources.
bool has_room(const Outlook& outlook, const model::Job& job, const model::TaskGroup& group, const model::Node& node);
inline bool has_room(const State& state, const model::Job& job, const model::TaskGroup& group,
                     const model::Node& node) {
  return has_room(Outlook{state}, job, group, node);
}
/// Like has_room(), but after evicting the preemptible allocations with a priority lower than `below`.
bool has_room_by_eviction(const State& state, const model::Job& job, const model::TaskGroup& group,
                          const model::Node& node, std::int32_t below);
/// Whether the change places an allocation that had no room without the one that it stops.
bool gives_its_room(const Change& change, const model::Allocation& stopped);
/// Whether the scheduler configuration enables preemption for the job's type.
bool may_preempt(const State& state, const model::Job& job);
/// The minimum priority difference for preemption.
inline constexpr std::int32_t least_priority_difference = 10;

/// Adds a pending placement to `debts`, unless an evaluation is blocked and the cluster may lack capacity. If `older`
/// is not null, it is an earlier job version that the scheduler may place instead, so it must fit too.
void owe_placement(const Moment& moment, const Group& group, const model::Job* older, const std::string& what,
                   Debts& debts);

}  // namespace simulator::promises
