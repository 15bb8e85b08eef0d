// Writes the files of an archive (archive.hpp) in one pass, and frees each part of the state once it is written.
#pragma once

#include <boost/json/object.hpp>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <vector>
#include "core/server/archive/archive.hpp"
#include "core/server/archive/archive_bytes.hpp"

namespace core::server {

class Sha256Stream {
 public:
  Sha256Stream();
  void add(std::string_view bytes);
  /// Returns the raw hash.
  std::string finish();

 private:
  std::shared_ptr<void> context_;
};

struct ArchiveContents {
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  std::vector<raft::Payload> state;  // state.bin, in parts
  boost::json::object more_meta;
  bool is_compressed = false;  // so that gzip would gain nothing
};

ArchiveContents contents_of(const raft::Snapshot& snapshot);
/// Fails if the unpacked archive would exceed `most` bytes.
std::expected<SavedArchive, std::string> write_archive(ArchiveContents contents, WallTime made, std::size_t most);
/// Builds a snapshot of the state, verifies it, and writes its archive.
std::expected<SavedArchive, std::string> save_archive(state::State state, raft::SnapshotMeta meta, WallTime made);
std::expected<std::string, std::string> in_one_piece(const std::expected<SavedArchive, std::string>& saved);

}  // namespace core::server
