// Turns an archive into the commands that restore it, a few at a time.
//
// The first run() verifies every record, so that no part of a damaged archive reaches the log. Each run() then decodes
// about one chunk.
#pragma once

#include <deque>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include "core/server/archive/archive.hpp"
#include "core/server/archive/gzip_reader.hpp"
#include "core/server/archive/restored_jobs.hpp"
#include "core/server/consensus/record_stream.hpp"

namespace core::server {

/// The first feature level with RestoreSnapshot::new_index.
inline constexpr std::uint32_t level_of_staged_restores = 5;
/// The only server in an archive that was converted from HashiCorp's Nomad. An import is a handover and no step back in
/// time, so it skips no launch.
inline constexpr const char* imported_server_id = "imported";

class RestoreCommands final : public world::Work {
 public:
  struct Options {
    std::string restore_id;
    std::size_t part_bytes = 0;  // of the state in one command
    WallTime now;
    std::uint32_t known_level = 0;
    std::optional<std::uint64_t> current_index{};  // of the state to be replaced; without it, no restore is staged
    std::shared_ptr<const cron::TimeZones> time_zones{};
  };

  RestoreCommands(PackedBytes archive, Options options)
      : archive_(std::move(archive)), options_(std::move(options)), jobs_(options_.time_zones) {}

  void run() override;
  /// Returns the commands of the last run(), at least one.
  std::expected<OpenArchive::Commands, std::string> take() { return std::exchange(ready_, {}); }
  bool is_done() const { return part_.last; }
  /// Complete once is_done(). The commands skip the launches up to `Options::now`.
  RestoredJobs& jobs() { return jobs_; }

 private:
  std::expected<void, std::string> open(const PackedBytes& packed);
  void add(state::SnapshotEntry entry, std::size_t bytes);
  void append(state::SnapshotEntry entry, std::size_t bytes);
  void close_part();

  std::optional<PackedBytes> archive_;  // until it is opened
  Options options_;
  RestoredJobs jobs_;
  bool is_import_ = false;
  std::deque<raft::Payload> chunks_;  // not decoded yet
  std::unique_ptr<RecordReader> reader_;
  state::RestoreSnapshot part_;
  std::size_t held_bytes_ = 0;  // in part_
  std::uint64_t to_skip_ = 0;   // records of a restore that was under way when the archive was saved
  std::expected<OpenArchive::Commands, std::string> ready_;
};

}  // namespace core::server
