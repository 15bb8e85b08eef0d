// Size limits for stored data. Writers check them before proposing, and every reader (log, RPC, snapshot, restore)
// accepts at least as much. core/server/row_limits.cpp asserts this.
#pragma once

#include <cstddef>

namespace core::state {

/// The encoded size of one row, such as a job, a node, a policy or a job's scaling events.
inline constexpr std::size_t max_row_bytes = std::size_t{4} << 20;
/// The items of all lists and maps in one row, and the memory that they take when it is read. They bound the
/// time that the event loop needs to apply the row.
inline constexpr std::size_t max_row_items = 25'000;
inline constexpr std::size_t max_row_memory = std::size_t{8} << 20;
/// The size of one Raft log entry: a row plus the data written with it.
inline constexpr std::size_t max_entry_bytes = std::size_t{16} << 20;
/// The message and the metadata of one scaling event.
inline constexpr std::size_t max_scaling_event_bytes = std::size_t{16} << 10;

}  // namespace core::state
