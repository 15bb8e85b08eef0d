// A server's state as it lies on the disk, read and written while no agent runs.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "core/raft/snapshot.hpp"
#include "core/raft/types.hpp"
#include "core/state/state.hpp"
#include "core/world/disk.hpp"

namespace core::server {

/// Applies the entries after the snapshot, which may be null, whether they are committed or not. It stops after
/// `last_index`, unless that is 0.
std::expected<state::State, std::string> replay_log(const raft::SnapshotRef& snapshot,
                                                    const std::vector<raft::Entry>& entries,
                                                    std::uint64_t last_index = 0);

/// The state in a server's folders `raft/wal` and `raft/snapshots`. It is empty if they are.
std::expected<state::State, std::string> stored_state(const world::DirectoryRead& log,
                                                      const world::DirectoryRead& snapshots);

/// The file for `raft/snapshots` with which a server starts as the only voter of a new Raft cluster.
world::FileContents first_snapshot(const state::State& state, const std::string& server_id,
                                   const std::string& rpc_address);

/// What `operator snapshot save` would write.
std::expected<std::string, std::string> archive_of(const state::State& state, WallTime now);

}  // namespace core::server
