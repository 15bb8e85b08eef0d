// How large what servers store may be. Writers check these limits before they propose, and every reader on the way
// (log, RPC, snapshot, restore) takes at least as much: core/server/row_limits.cpp asserts it.
#pragma once

#include <cstddef>

namespace core::state {

/// One row as it is encoded: a job, a node, a policy, the scaling events of a job.
inline constexpr std::size_t max_row_bytes = std::size_t{4} << 20;
/// The items of all lists and maps in one row, and the memory that they take when it is read. They bound the
/// time that the event loop needs to apply the row.
inline constexpr std::size_t max_row_items = 25'000;
inline constexpr std::size_t max_row_memory = std::size_t{8} << 20;
/// One entry of the Raft log: a row, and what is written together with it.
inline constexpr std::size_t max_entry_bytes = std::size_t{16} << 20;
/// The message and the metadata of one scaling event.
inline constexpr std::size_t max_scaling_event_bytes = std::size_t{16} << 10;

}  // namespace core::state
