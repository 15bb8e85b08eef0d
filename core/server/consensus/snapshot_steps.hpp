// The two halves of building a snapshot. They share nothing, so each can run on its own thread.
#pragma once

#include <cstdint>
#include <deque>
#include <expected>
#include <string>
#include <utility>
#include "core/server/consensus/record_stream.hpp"
#include "core/state/dump.hpp"
#include "core/state/restore.hpp"

namespace core::server {

class ChunkWriter {
 public:
  ChunkWriter(state::State state, raft::Index index, std::size_t chunk_bytes, bool compresses)
      : state_(std::move(state)), writer_(index, chunk_bytes, compresses) {}
  ChunkWriter(const ChunkWriter&) = delete;
  ChunkWriter& operator=(const ChunkWriter&) = delete;

  /// Writes about one chunk.
  std::deque<raft::Payload> next();
  bool is_done() const { return is_done_; }

 private:
  state::State state_;
  state::Dump dump_{state_};
  RecordWriter writer_;
  bool is_done_ = false;
};

/// Reads chunks as at a start. The rows are hashed and freed.
class ChunkVerifier {
 public:
  ChunkVerifier(raft::Index index, std::uint64_t state_hash);
  ChunkVerifier(const ChunkVerifier&) = delete;
  ChunkVerifier& operator=(const ChunkVerifier&) = delete;

  /// After the last chunks, the hash must be the state's.
  std::expected<void, std::string> add(const std::deque<raft::Payload>& chunks, bool are_last);
  std::uint64_t plain_bytes() const { return reader_.plain_bytes(); }

 private:
  raft::Index index_;
  std::uint64_t state_hash_;
  state::Restore restore_{state::Restore::Keeps::only_the_hash};
  RecordReader reader_;
};

}  // namespace core::server
