// What one server of a simulated cluster has computed, kept for the others (core/server/pure_results.hpp).
//
// The first server that comes to an entry runs production's code, and the others take a copy of its state, which shares
// all rows. A result is forgotten once it is old and each server has used it, or when too much is kept; whoever needs
// it later computes it again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "core/server/pure_results.hpp"

namespace simulator {

class RememberedResults final : public core::server::PureResults {
 public:
  /// `servers` apply each entry.
  explicit RememberedResults(std::size_t servers) : servers_(servers) {}

  core::raft::Payload shared(core::raft::Payload bytes) override;
  std::expected<core::server::DecodedCommand, core::server::Unreadable> decode(const core::raft::Entry& entry,
                                                                               std::uint32_t known) override;
  core::state::Applied apply(core::state::State& state, core::server::Origin& origin, std::uint64_t log_index,
                             const std::shared_ptr<const core::state::Command>& command) override;
  core::raft::SnapshotRef find_snapshot(core::server::Origin origin, const core::raft::SnapshotMeta& meta,
                                        std::size_t chunk_bytes) override;
  void add_snapshot(core::server::Origin origin, std::size_t chunk_bytes,
                    const core::raft::SnapshotRef& verified) override;
  bool is_valid(const core::crypto::PublicKey& key, std::string_view token) const override;
  void add_valid(const core::crypto::PublicKey& key, std::string_view token) override;

 private:
  struct Result {
    core::state::State state;
    core::state::Applied applied;
  };
  // The entry, applied at one index to one state.
  struct Step {
    core::server::Origin before;
    std::uint64_t log_index = 0;
    core::server::Origin after;
    std::unique_ptr<Result> result;  // null: forgotten
  };
  // The payload, as servers of one level read it.
  struct Reading {
    core::raft::EntryKind kind{};
    std::uint32_t known = 0;
    std::size_t weight = 0;
    core::server::DecodedCommand decoded{};  // no command: forgotten
    std::vector<Step> steps{};
    std::size_t uses = 0;
  };
  struct Bytes {
    core::raft::Payload payload;
    std::vector<std::unique_ptr<Reading>> readings{};
  };

  // Only while a server holds it: servers that take a snapshot at one index do so at about one time.
  struct Snapshot {
    core::server::Origin origin = core::server::unknown_origin;
    std::size_t chunk_bytes = 0;
    std::weak_ptr<const core::raft::Snapshot> built{};
  };

  Bytes& find(const core::raft::Payload& payload);
  void forget_old();

  std::size_t servers_;
  std::unordered_multimap<std::uint64_t, Bytes> by_hash_;      // looked up, never walked
  std::unordered_map<const std::string*, Bytes*> by_address_;  // of their payloads; the same
  std::deque<Reading*> kept_;                                  // those that are not forgotten, the oldest first
  std::size_t kept_weight_ = 0;
  // What decode() returned last.
  Reading* last_reading_ = nullptr;
  std::shared_ptr<const core::state::Command> last_command_;
  core::server::Origin last_origin_ = core::server::empty_origin;
  std::vector<Snapshot> snapshots_;
  std::unordered_set<std::uint64_t> valid_tokens_;  // hashes of key and token
};

}  // namespace simulator
