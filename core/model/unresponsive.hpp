// What the leader knows of a node between its last heartbeat and the end of its TTL. The node's status and its
// allocations do not change, but service discovery follows it. The mark is the details of a node event, so every
// release can store it.
#pragma once

#include <cstdint>
#include <optional>

#include "core/model/node.hpp"

namespace core::model {

inline constexpr const char* responds_detail = "responds";
/// The attribute of clients that send quick heartbeats while they have services.
inline constexpr const char* quick_heartbeats_attribute = "nomad.quick_heartbeats";
inline constexpr Duration longest_stop_grace = 24h;

enum class Presence {
  present,
  unresponsive,   // its quick heartbeat is overdue, but its tasks may still run
  agent_stopped,  // its agent has announced its stop, and its tasks keep running
  shut_down,      // its agent has announced that the machine shuts down
};

/// A node that is down or disconnected is `present`, unless its last announcement was a shutdown.
Presence presence_of(const Node& node);
/// Whether service discovery avoids a node that is not down yet.
bool is_unresponsive(const Node& node);

struct AnnouncedStop {
  std::uint64_t life = 0;  // of the agent process that has announced it
  WallTime time;
  Duration grace{};  // zero for a shutdown
};
/// Returns the announcement that makes a ready node `agent_stopped` or `shut_down`.
std::optional<AnnouncedStop> announced_stop(const Node& node);

NodeEvent responsiveness_event(bool responds, WallTime time);
NodeEvent stop_event(const AnnouncedStop& stop);
/// The event that ends a node's TTL, and with it the mark.
NodeEvent missed_heartbeat_event(const Node& node, WallTime time);

}  // namespace core::model
