// The messages of node events that code recognises. A node event has no type, so they are a stored format. Compare them
// whole.
#pragma once

namespace core::model::node_event {

inline constexpr const char* heartbeat_missed = "Node heartbeat missed";
inline constexpr const char* marked_eligible = "Node marked as eligible for scheduling";
inline constexpr const char* marked_ineligible = "Node marked as ineligible for scheduling";
inline constexpr const char* too_many_rejections =
    "Node marked as ineligible for scheduling due to multiple plan rejections";
inline constexpr const char* drain_complete = "Node drain complete";

/// Not an event: the "message" in the metadata of the drain with which a client leaves.
inline constexpr const char* leave_drain_message = "shutting down";

}  // namespace core::model::node_event
