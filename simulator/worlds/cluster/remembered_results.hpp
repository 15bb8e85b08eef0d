// Caches the results that one simulated server computes, for use by the others
// (core/server/consensus/pure_results.hpp).
//
// The first server to apply an entry runs the production code. The others copy its state, sharing all rows. A result is
// evicted when it is old and every server has used it, or when the cache is full. It is recomputed if needed later.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "core/server/consensus/pure_results.hpp"

namespace simulator {

class RememberedResults final : public core::server::PureResults {
 public:
  /// `servers` is the number of servers that apply each entry.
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
  // The result of applying the entry to one state at one index.
  struct Step {
    core::server::Origin before;
    std::uint64_t log_index = 0;
    core::server::Origin after;
    std::unique_ptr<Result> result;  // null if evicted
  };
  // The payload as decoded by servers of one release level.
  struct Reading {
    core::raft::EntryKind kind{};
    std::uint32_t known = 0;
    std::size_t weight = 0;
    core::server::DecodedCommand decoded{};  // the command is null after eviction
    std::vector<Step> steps{};
    std::size_t uses = 0;
  };
  struct Bytes {
    core::raft::Payload payload;
    std::vector<std::unique_ptr<Reading>> readings{};
  };

  // A snapshot is cached only while a server holds it, since servers snapshot the same index at about the same time.
  struct Snapshot {
    core::server::Origin origin = core::server::unknown_origin;
    std::size_t chunk_bytes = 0;
    std::weak_ptr<const core::raft::Snapshot> built{};
  };

  Bytes& find(const core::raft::Payload& payload);
  void forget_old();

  std::size_t servers_;
  std::unordered_multimap<std::uint64_t, Bytes> by_hash_;      // never iterated
  std::unordered_map<const std::string*, Bytes*> by_address_;  // keyed by payload address; never iterated
  std::deque<Reading*> kept_;                                  // cached readings, oldest first
  std::size_t kept_weight_ = 0;
  // The last result of decode().
  Reading* last_reading_ = nullptr;
  std::shared_ptr<const core::state::Command> last_command_;
  core::server::Origin last_origin_ = core::server::empty_origin;
  std::vector<Snapshot> snapshots_;
  std::unordered_set<std::uint64_t> valid_tokens_;  // hashes of verified (public key, token) pairs
};

}  // namespace simulator
