// Lets simulated servers in one process share the results of pure functions. This saves time, because every server in a
// region decodes and applies the same entries, and does so again after each restart. Real agents do not use it.
//
// Invariant: each cached result equals the function's own result, so sharing never changes a run.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>

#include "core/base/strong.hpp"
#include "core/keyring/signer.hpp"
#include "core/raft/snapshot.hpp"
#include "core/raft/types.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// Identifies a state by its history. Two states have the same origin if the same entries were applied to the empty
/// state.
using Origin = base::Strong<struct OriginTag>;
/// The origin of a state restored from a snapshot. Its results are not shared, so that restore bugs stay visible.
inline constexpr Origin unknown_origin{0};
inline constexpr Origin empty_origin{1};

class PureResults : public keyring::KnownSignatures {
 public:
  /// Returns an equal payload, possibly shared with another server.
  virtual raft::Payload shared(raft::Payload bytes) = 0;
  /// A cached decode_command().
  virtual std::expected<DecodedCommand, Unreadable> decode(const raft::Entry& entry, std::uint32_t known) = 0;
  /// A cached State::apply(). It accepts any command, not only the most recently decoded one, and updates `origin` to
  /// identify the new state.
  virtual state::Applied apply(state::State& state, Origin& origin, std::uint64_t log_index,
                               const std::shared_ptr<const state::Command>& command) = 0;
  /// Returns the verified snapshot that another server built for this origin, or null.
  virtual raft::SnapshotRef find_snapshot(Origin origin, const raft::SnapshotMeta& meta, std::size_t chunk_bytes) = 0;
  virtual void add_snapshot(Origin origin, std::size_t chunk_bytes, const raft::SnapshotRef& verified) = 0;
};

}  // namespace core::server
