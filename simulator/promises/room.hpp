// What a group needs of a node, and whether the node has room for it. Where devices, volumes with claims or networks
// of tasks are asked for, the answer is no: room is claimed only where it is certain.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "simulator/promises/promise.hpp"

namespace simulator::promises {

struct Amount {
  std::int64_t cpu_mhz = 0;
  std::int64_t memory_mb = 0;
  std::int64_t disk_mb = 0;

  Amount& operator+=(const Amount& more);
  bool is_within(const Amount& most) const;
};
/// The most that the group's tasks need there at one time.
Amount needs_of(const model::TaskGroup& group, const model::Node& node);
/// What allocations may use of it.
Amount capacity_of(const model::Node& node);
std::int64_t cores_of(const model::TaskGroup& group);

/// Nothing: the node does not have that host network.
std::optional<std::string> address_of(const model::Node& node, const std::string& host_network);
/// The node's configuration keeps the port from allocations.
bool is_reserved(const model::Node& node, const std::string& address, std::int32_t port);
bool holds_port(const model::Allocation& alloc, const std::string& address, std::int32_t port);
bool holds_core(const model::Allocation& alloc, std::uint16_t core);
/// The cores that allocations may reserve.
std::vector<std::uint16_t> cores_of(const model::Node& node);

/// A state as it would be with some allocations more, and some fewer.
struct Outlook {
  const State& state;
  Allocs added{};
  Allocs removed{};

  /// Those that have not ended on their client.
  Allocs of_node(const std::string& node_id) const;
  Allocs of_job(const model::Job& job) const;
};

/// The node certainly takes one more of the group, even if all that is stopping there holds its resources.
bool has_room(const Outlook& outlook, const model::Job& job, const model::TaskGroup& group, const model::Node& node);
inline bool has_room(const State& state, const model::Job& job, const model::TaskGroup& group,
                     const model::Node& node) {
  return has_room(Outlook{state}, job, group, node);
}
/// The same, if it evicts what it may of the allocations whose priority is below `below`.
bool has_room_by_eviction(const State& state, const model::Job& job, const model::TaskGroup& group,
                          const model::Node& node, std::int32_t below);
/// By the scheduler's settings.
bool may_preempt(const State& state, const model::Job& job);
/// By how much a job's priority must be higher than that of what it evicts.
inline constexpr std::int32_t least_priority_difference = 10;

/// Adds the debt unless an evaluation waits for room and there may be none. `older` may be placed in place of the
/// group's own version.
void owe_placement(const Moment& moment, const Group& group, const model::Job* older, const std::string& what,
                   Debts& debts);

}  // namespace simulator::promises
