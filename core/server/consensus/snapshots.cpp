#include "core/server/consensus/snapshots.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "core/server/consensus/entries.hpp"
#include "core/state/record.hpp"
#include "core/state/restore.hpp"
#include "core/storage/little_endian.hpp"
#include "core/storage/snapshots.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::server {
namespace {

constexpr std::size_t length_bytes = 4;  // before each record
// Release 0.2.0 let rows grow without a limit, and its snapshots must open. A record is in memory already.
constexpr wire::protobuf::Limits record_limits{.bytes = UINT32_MAX};

// Cuts a stream of bytes into sealed chunks of one size.
class ChunkWriter {
 public:
  ChunkWriter(raft::Snapshot& out, std::size_t chunk_bytes) : out_(out), chunk_bytes_(chunk_bytes) {}

  void add(std::string_view bytes) {
    while (!bytes.empty()) {
      const auto part = bytes.substr(0, chunk_bytes_ - open_.size());
      open_ += part;
      bytes.remove_prefix(part.size());
      if (open_.size() == chunk_bytes_) close();
    }
  }
  void finish() {
    if (!open_.empty() || out_.chunks.empty()) close();
  }

 private:
  void close() {
    out_.chunks.push_back(storage::seal_chunk(open_, out_.meta.index, out_.chunks.size()));
    open_.clear();
  }

  raft::Snapshot& out_;
  std::size_t chunk_bytes_;
  std::string open_;
};

std::expected<state::State, std::string> restored_from(const raft::Snapshot& snapshot, state::Restore::Keeps keeps) {
  state::Restore restore(keeps);
  const auto read = for_each_record(snapshot, [&](const state::SnapshotEntry& entry, std::size_t) {
    const auto added = restore.add(entry.record);
    return added ? std::string() : added.error();
  });
  if (!read) return std::unexpected(read.error());
  auto state = std::move(restore).finish();
  if (state && state->log_index() > snapshot.meta.index.value)
    return std::unexpected("the snapshot's state is newer than its last log entry");
  return state;
}

}  // namespace

raft::SnapshotRef snapshot_of(const state::State& state, raft::SnapshotMeta meta, std::size_t chunk_bytes) {
  auto snapshot = std::make_shared<raft::Snapshot>();
  snapshot->meta = std::move(meta);
  snapshot->level = std::max(state.level().level, std::uint32_t{1});
  ChunkWriter chunks(*snapshot, chunk_bytes);
  state.dump([&](const state::Record& record) {
    const std::string bytes = wire::protobuf::encode(state::SnapshotEntry{record});
    std::string length;
    storage::put(length, static_cast<std::uint32_t>(bytes.size()));
    chunks.add(length);
    chunks.add(bytes);
    return true;
  });
  chunks.finish();
  return snapshot;
}

void BuildSnapshot::run() {
  state::State state = std::exchange(state_, {});
  if (shared_ != nullptr) built_ = shared_->find_snapshot(origin_, meta_, chunk_bytes_);
  if (built_ != nullptr) return;
  built_ = snapshot_of(state, std::move(meta_), chunk_bytes_);
  const std::uint64_t hash = std::exchange(state, {}).hash();
  const auto opened = restored_from(*built_, state::Restore::Keeps::only_the_hash);
  if (!opened)
    error_ = "the snapshot cannot be read back: " + opened.error();
  else if (opened->hash() != hash)
    error_ = "the snapshot does not match the state that it was taken from";
  else if (shared_ != nullptr)
    shared_->add_snapshot(origin_, chunk_bytes_, built_);
}

std::expected<void, std::string> for_each_record(
    const raft::Snapshot& snapshot, const std::function<std::string(state::SnapshotEntry, std::size_t bytes)>& visit) {
  std::string open;  // what is not yet a whole record
  std::size_t record = 0;
  std::uint64_t unread = snapshot.bytes();
  for (std::size_t number = 0; number < snapshot.chunks.size(); ++number) {
    const auto bytes = storage::open_chunk(*snapshot.chunks[number], snapshot.meta.index, number);
    if (!bytes) return std::unexpected(fmt::format("checksum mismatch in chunk {}", number + 1));
    open += *bytes;
    unread -= snapshot.chunks[number]->size();
    std::size_t at = 0;
    while (open.size() - at >= length_bytes) {
      const auto length = storage::get<std::uint32_t>(open, at);
      if (length > open.size() - at - length_bytes) break;
      auto entry = wire::protobuf::decode<state::SnapshotEntry>(
          std::string_view(open).substr(at + length_bytes, length), record_limits);
      ++record;
      if (!entry) return std::unexpected(fmt::format("record {}: {}", record, entry.error().text()));
      if (const std::string error = visit(std::move(*entry), length); !error.empty())
        return std::unexpected(fmt::format("record {}: {}", record, error));
      at += length_bytes + length;
    }
    open.erase(0, at);
    if (open.size() < length_bytes) continue;
    // A record is only collected if it can be whole, and in a buffer that does not double.
    const std::uint64_t whole = length_bytes + std::uint64_t{storage::get<std::uint32_t>(open, 0)};
    if (whole > open.size() + unread) break;
    if (whole > open.capacity()) open.reserve(whole + snapshot.chunks[number]->size());
  }
  if (!open.empty()) return std::unexpected(fmt::format("record {} is truncated", record + 1));
  return {};
}

state::SnapshotLevel level_of(const raft::Snapshot& snapshot) {
  state::SnapshotLevel out;
  // It is the first record, or there is none.
  std::ignore = for_each_record(snapshot, [&](const state::SnapshotEntry& entry, std::size_t) -> std::string {
    if (const auto* level = base::get_if<state::SnapshotLevel>(&entry.record)) out = *level;
    return "stop after the first record";
  });
  return out;
}

void OpenSnapshot::run() {
  const state::SnapshotLevel level = level_of(*snapshot_);
  newer_ = level.level > known_level(known_);
  opened_ = open_snapshot(*snapshot_, known_);
  if (level.level <= 1 || newer_) return;
  // Raft put it together from messages, which do not tell.
  auto whole = std::make_shared<raft::Snapshot>(*snapshot_);
  whole->level = level.level;
  snapshot_ = std::move(whole);
}

std::expected<state::State, std::string> open_snapshot(const raft::Snapshot& snapshot, std::uint32_t known) {
  // Before anything else is read: a newer release may have written what this one would take for damage, or pass over.
  if (const state::SnapshotLevel level = level_of(snapshot); level.level > known_level(known))
    return std::unexpected(level_needed(level, known_level(known)));
  return restored_from(snapshot, state::Restore::Keeps::all);
}

}  // namespace core::server
