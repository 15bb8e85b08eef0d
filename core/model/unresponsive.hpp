// A node is unresponsive when the leader has asked it in vain, but its heartbeat has not expired yet. Its allocations
// stay, and only service discovery avoids them. The mark is a detail of a node event, so every release can store it.
#pragma once

#include <ranges>

#include "core/model/node.hpp"

namespace core::model {

inline constexpr const char* responds_detail = "responds";

inline NodeEvent responsiveness_event(bool responds, WallTime time) {
  return {responds ? "Node is responding again" : "Node is not responding",
          "Cluster",
          {{responds_detail, responds ? "true" : "false"}},
          time};
}

inline bool is_unresponsive(const Node& node) {
  for (const NodeEvent& event : std::views::reverse(node.events)) {
    if (event.create_index <= node.last_missed_heartbeat_index) return false;
    if (const auto found = event.details.find(responds_detail); found != event.details.end())
      return found->second == "false";
  }
  return false;
}

}  // namespace core::model
