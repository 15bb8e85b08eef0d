// The bytes of a snapshot: a stream of frames, cut into sealed chunks of one size.
//
//   frame:  u32 length, then one protobuf record
//   block:  u32 length with its highest bit set, then a zstd frame that holds whole frames (level 4)
//
// In a compressed stream, an allocation leaves out its tasks' resources if they are those of the allocation before it.
// The highest bit of its job number says so.
//
// The start of a stream is never compressed, so that older releases can read the level that it needs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/raft/types.hpp"
#include "core/state/record.hpp"

namespace core::server {

class RecordWriter {
 public:
  RecordWriter(raft::Index snapshot, std::size_t chunk_bytes, bool compresses)
      : snapshot_(snapshot), chunk_bytes_(chunk_bytes), compresses_(compresses) {}

  void add(const state::Record& record);
  /// Call after the last record.
  void finish();
  /// The caller removes the chunks that it has used.
  std::deque<raft::Payload>& chunks() { return chunks_; }

 private:
  void encode(const state::Record& record);
  state::Record shortened(const state::Record& record) const;
  void close_block();
  void cut(std::string_view bytes);
  void close_chunk();

  raft::Index snapshot_;
  std::size_t chunk_bytes_;
  bool compresses_;
  std::uint64_t plain_bytes_ = 0;  // of all frames
  std::string frame_;              // kept for its capacity
  std::string block_;              // frames to be compressed together
  std::string chunk_;
  std::shared_ptr<const model::Allocation> last_alloc_;
  std::uint64_t sealed_ = 0;
  std::deque<raft::Payload> chunks_;
};

class RecordReader {
 public:
  /// Gets each record with its size. Returns an error, which ends the reading, or an empty string.
  using Visit = std::function<std::string(state::SnapshotEntry, std::size_t bytes)>;

  RecordReader(raft::Index snapshot, Visit visit) : snapshot_(snapshot), visit_(std::move(visit)) {}

  /// Takes the next chunk. `bytes_after` is an upper bound for the size of the later ones.
  std::expected<void, std::string> add(std::string_view sealed, std::uint64_t bytes_after);
  /// Call after the last chunk.
  std::expected<void, std::string> finish() const;
  /// The size of the frames so far, without compression.
  std::uint64_t plain_bytes() const { return plain_bytes_; }

  /// Reads whole frames from any place in a stream. Each allocation must then pass complete() of one reader, in order.
  std::expected<void, std::string> add_segment(std::string_view frames);
  void complete(state::AllocRecord& record);

 private:
  /// Removes all whole frames from the front of `bytes`.
  std::expected<void, std::string> read_frames(std::string_view& bytes, bool is_in_block);
  std::expected<void, std::string> read_record(std::string_view bytes);
  std::expected<void, std::string> read_block(std::string_view bytes);
  std::unexpected<std::string> truncated() const;

  raft::Index snapshot_;
  Visit visit_;
  std::string open_;                          // the start of a frame
  model::AllocatedResources last_resources_;  // only those of the tasks
  bool completes_ = true;
  std::uint64_t chunks_ = 0;
  std::uint64_t records_ = 0;
  std::uint64_t plain_bytes_ = 0;
};

/// Returns the size of the whole frames at the front of `bytes`, but stops at the first that reaches `enough`.
std::size_t whole_frames_in(std::string_view bytes, std::size_t enough);

}  // namespace core::server
