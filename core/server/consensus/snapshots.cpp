#include "core/server/consensus/snapshots.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/server/consensus/compression.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/consensus/record_stream.hpp"
#include "core/server/consensus/snapshot_steps.hpp"
#include "core/state/dump.hpp"
#include "core/state/record.hpp"
#include "core/state/restore.hpp"

namespace core::server {
namespace {

RecordReader::Visit adding_to(state::Restore& restore) {
  return [&restore](const state::SnapshotEntry& entry, std::size_t /*bytes*/) {
    const auto added = restore.add_decoded(entry.record);
    return added ? std::string() : added.error();
  };
}

std::expected<void, std::string> read_all(const raft::Snapshot& snapshot, RecordReader& reader) {
  std::uint64_t unread = snapshot.bytes();
  for (const raft::Payload& chunk : snapshot.chunks) {
    unread -= chunk->size();
    if (auto read = reader.add(*chunk, unread); !read) return read;
  }
  return reader.finish();
}

std::expected<state::State, std::string> finished(state::Restore& restore, raft::Index last) {
  auto state = std::move(restore).finish();
  if (state && state->log_index() > last.value)
    return std::unexpected("the snapshot's state is newer than its last log entry");
  return state;
}

std::expected<state::State, std::string> restored_from(const raft::Snapshot& snapshot, std::uint32_t known,
                                                       std::uint64_t& plain_bytes,
                                                       state::Restore::Keeps keeps = state::Restore::Keeps::all) {
  // Before anything else is read: a newer release may have written what this one would take for damage, or pass over.
  if (const state::SnapshotLevel level = level_of(snapshot); level.level > known_level(known))
    return std::unexpected(level_needed(level, known_level(known)));
  state::Restore restore(keeps);
  RecordReader reader(snapshot.meta.index, adding_to(restore));
  if (const auto read = read_all(snapshot, reader); !read) return std::unexpected(read.error());
  plain_bytes = reader.plain_bytes();
  return finished(restore, snapshot.meta.index);
}

std::uint32_t level_to_read(const state::State& state) { return std::max(state.level().level, std::uint32_t{1}); }

}  // namespace

raft::SnapshotRef snapshot_of(const state::State& state, raft::SnapshotMeta meta, std::size_t chunk_bytes) {
  RecordWriter writer(meta.index, chunk_bytes, false);
  state.dump([&](const state::Record& record) { return writer.add(record), true; });
  writer.finish();
  return std::make_shared<raft::Snapshot>(
      raft::Snapshot{std::move(meta), {writer.chunks().begin(), writer.chunks().end()}, level_to_read(state)});
}

std::deque<raft::Payload> ChunkWriter::next() {
  is_done_ = dump_.resume([&](const state::Record& record) { return writer_.add(record), writer_.chunks().empty(); });
  if (is_done_) writer_.finish();
  return std::exchange(writer_.chunks(), {});
}

ChunkVerifier::ChunkVerifier(raft::Index index, std::uint64_t state_hash)
    : index_(index), state_hash_(state_hash), reader_(index, adding_to(restore_)) {}

std::expected<void, std::string> ChunkVerifier::add(const std::deque<raft::Payload>& chunks, bool are_last) {
  const auto unreadable = [](const std::string& why) {
    return std::unexpected("the snapshot cannot be read back: " + why);
  };
  for (const raft::Payload& chunk : chunks)
    if (const auto read = reader_.add(*chunk, UINT64_MAX); !read) return unreadable(read.error());
  if (!are_last) return {};
  if (const auto read = reader_.finish(); !read) return unreadable(read.error());
  const auto opened = finished(restore_, index_);
  if (!opened) return unreadable(opened.error());
  if (opened->hash() != state_hash_)
    return std::unexpected("the snapshot does not match the state that it was taken from");
  return {};
}

/// Writes chunks, and reads each one back at once.
class BuildSnapshot::Building {
 public:
  Building(state::State state, raft::Index index, std::size_t chunk_bytes, bool compresses)
      : verifier_(index, state.hash()), writer_(std::move(state), index, chunk_bytes, compresses) {}

  /// Adds chunks to `out` until it has more than `enough`. Returns true if it has added the last.
  std::expected<bool, std::string> fill(std::deque<raft::Payload>& out, std::size_t enough) {
    while (!writer_.is_done() && out.size() <= enough) {
      const std::deque<raft::Payload> chunks = writer_.next();
      out.insert(out.end(), chunks.begin(), chunks.end());
      if (const auto read = verifier_.add(chunks, writer_.is_done()); !read) return std::unexpected(read.error());
    }
    return writer_.is_done();
  }
  std::uint64_t plain_bytes() const { return verifier_.plain_bytes(); }

 private:
  ChunkVerifier verifier_;
  ChunkWriter writer_;
};

BuildSnapshot::BuildSnapshot(state::State state, raft::SnapshotMeta meta, std::size_t chunk_bytes, PureResults* shared,
                             Origin origin)
    : BuildSnapshot(std::move(state), std::move(meta), chunk_bytes, Form{}, shared, origin) {}

BuildSnapshot::BuildSnapshot(state::State state, raft::SnapshotMeta meta, std::size_t chunk_bytes, Form form,
                             PureResults* shared, Origin origin)
    : head_{std::move(meta), {}, level_to_read(state)},
      chunk_bytes_(chunk_bytes),
      part_chunks_(form.part_chunks != 0 ? form.part_chunks : SIZE_MAX),
      shared_(shared),
      origin_(origin) {
  building_ = std::make_unique<Building>(std::move(state), head_.meta.index, chunk_bytes,
                                         form.compressed && head_.level >= level_of_compression);
}

BuildSnapshot::~BuildSnapshot() = default;

void BuildSnapshot::build(std::size_t chunks) {
  const auto is_whole = building_->fill(ready_, chunks);
  plain_bytes_ = building_->plain_bytes();
  if (!is_whole) error_ = is_whole.error();
  if (is_whole.value_or(true)) building_.reset();
}

// Simulated servers share one whole snapshot, and each hands it out in the same parts as a real one.
raft::SnapshotRef BuildSnapshot::build_for_all() {
  if (const raft::SnapshotRef known = shared_->find_snapshot(origin_, head_.meta, chunk_bytes_)) {
    ready_.assign(known->chunks.begin(), known->chunks.end());
    plain_bytes_ = known->plain_bytes;
    building_.reset();
    return known;
  }
  build(SIZE_MAX);
  if (!error_.empty()) return nullptr;
  raft::SnapshotRef whole = std::make_shared<raft::Snapshot>(
      raft::Snapshot{head_.meta, {ready_.begin(), ready_.end()}, head_.level, plain_bytes_});
  shared_->add_snapshot(origin_, chunk_bytes_, whole);
  return whole;
}

void BuildSnapshot::run() {
  const raft::SnapshotRef whole = building_ != nullptr && shared_ != nullptr ? build_for_all() : nullptr;
  if (building_ != nullptr) build(part_chunks_);
  auto part = std::make_shared<raft::Snapshot>(head_);
  for (; !ready_.empty() && part->chunks.size() < part_chunks_; ready_.pop_front())
    part->chunks.push_back(std::move(ready_.front()));
  built_ = whole != nullptr && ready_.empty() ? whole : std::move(part);
  is_done_ = ready_.empty() || !error_.empty();
}

std::expected<void, std::string> for_each_record(
    const raft::Snapshot& snapshot, const std::function<std::string(state::SnapshotEntry, std::size_t bytes)>& visit) {
  RecordReader reader(snapshot.meta.index, visit);
  return read_all(snapshot, reader);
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
  opened_ = restored_from(*snapshot_, known_, plain_bytes_);
  if (level.level <= 1 || newer_) return;
  // Raft put it together from messages, which do not tell.
  auto whole = std::make_shared<raft::Snapshot>(*snapshot_);
  whole->level = level.level;
  snapshot_ = std::move(whole);
}

std::expected<state::State, std::string> open_snapshot(const raft::Snapshot& snapshot, std::uint32_t known) {
  std::uint64_t plain_bytes = 0;
  return restored_from(snapshot, known, plain_bytes);
}

std::expected<VerifiedSnapshot, std::string> verify_snapshot(const raft::Snapshot& snapshot, std::uint32_t known) {
  std::uint64_t plain_bytes = 0;
  const auto state = restored_from(snapshot, known, plain_bytes, state::Restore::Keeps::only_the_hash);
  if (!state) return std::unexpected(state.error());
  return VerifiedSnapshot{state->index(), plain_bytes};
}

}  // namespace core::server
