// Size limits for stored data. Writers check them before proposing, and every reader (log, RPC, snapshot, restore)
// accepts at least as much. core/server/requests/row_limits.cpp asserts this.
#pragma once

#include <cstddef>

namespace core::state {

/// The maximum encoded size of one row, such as a job, a node, a policy or a job's scaling events.
inline constexpr std::size_t max_row_bytes = std::size_t{4} << 20;
/// The maximum number of list and map items in one row, and the maximum memory in bytes that they use when decoded.
/// These limits bound the time that the event loop needs to apply the row.
inline constexpr std::size_t max_row_items = 25'000;
inline constexpr std::size_t max_row_memory = std::size_t{8} << 20;
/// The maximum size of one Raft log entry, which holds a row plus the data written with it.
inline constexpr std::size_t max_entry_bytes = std::size_t{16} << 20;
/// The maximum combined size of a scaling event's message and metadata.
inline constexpr std::size_t max_scaling_event_bytes = std::size_t{16} << 10;

}  // namespace core::state
