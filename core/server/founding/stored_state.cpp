#include "core/server/founding/stored_state.hpp"

#include <fmt/format.h>
#include "core/server/archive/archive.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/storage/snapshots.hpp"
#include "core/storage/wal.hpp"

namespace core::server {
namespace {

raft::SnapshotRef offline_snapshot(const state::State& state, const raft::Server& server) {
  constexpr std::size_t chunk_bytes = std::size_t{256} << 10;
  raft::SnapshotMeta meta;
  meta.index = meta.configuration_index = {state.log_index()};
  meta.term = {1};
  meta.configuration.servers.push_back(server);
  return snapshot_of(state, meta, chunk_bytes);
}

}  // namespace

std::expected<state::State, std::string> replay_log(const raft::SnapshotRef& snapshot,
                                                    const std::vector<raft::Entry>& entries, std::uint64_t last_index) {
  auto state = snapshot ? open_snapshot(*snapshot) : state::State();
  if (!state) return std::unexpected("the snapshot: " + state.error());
  for (const raft::Entry& entry : entries) {
    if ((snapshot && entry.index <= snapshot->meta.index) || !is_command(entry)) continue;
    if (last_index != 0 && entry.index.value > last_index) break;
    const auto decoded = decode_command(entry);
    if (!decoded && decoded.error().newer)
      return std::unexpected(fmt::format("entry {}: {}", entry.index.value, decoded.error().error));
    if (!decoded) continue;
    state->raise_level(decoded->level);
    state->apply(entry.index.value, *decoded->command);
  }
  return state;
}

std::expected<state::State, std::string> stored_state(const world::DirectoryRead& log,
                                                      const world::DirectoryRead& snapshots) {
  for (const world::DirectoryRead* const read : {&log, &snapshots})
    if (!read->error.empty()) return std::unexpected(read->error);
  const auto stored = storage::SnapshotStore({.directory = "raft/snapshots"}).recover(snapshots);
  if (!stored) return std::unexpected(stored.error());
  auto wal = storage::Wal({.directory = "raft/wal"}).recover(log);
  if (!wal) return std::unexpected(wal.error().text("raft/wal"));
  std::vector<raft::Entry>& entries = wal->state.entries;
  const raft::SnapshotMeta meta = stored->snapshot ? stored->snapshot->meta : raft::SnapshotMeta{};
  if (wal->state.base.index > meta.index)
    return std::unexpected(
        fmt::format("the log begins after entry {}, but no snapshot reaches that far", wal->state.base.index.value));
  // A server that stopped while it installed a leader's snapshot still has the log that this replaces (Raft §7).
  if (const auto last = std::ranges::find(entries, meta.index, &raft::Entry::index);
      last != entries.end() && last->term != meta.term)
    entries.clear();
  return replay_log(stored->snapshot, entries);
}

world::FileContents first_snapshot(const state::State& state, const std::string& server_id,
                                   const std::string& rpc_address) {
  const auto snapshot = offline_snapshot(state, {server_id, rpc_address});
  world::FileContents out{fmt::format("{:020}-{:020}.snapshot", snapshot->meta.index.value, snapshot->meta.term.value),
                          storage::encode_header(*snapshot)};
  for (const auto& chunk : snapshot->chunks) out.bytes += *chunk;
  return out;
}

std::expected<std::string, std::string> archive_of(const state::State& state, WallTime now) {
  return pack_archive(*offline_snapshot(state, {"offline", "127.0.0.1:4647"}), now);
}

}  // namespace core::server
