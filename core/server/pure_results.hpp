// Lets the servers of one process share the results of pure functions. A real agent has no use for it. In the simulator
// every server of a region decodes and applies the same entries, and does so again after each restart.
//
// Invariant: each answer equals what the function gives for the same arguments, so a run is the same with and without.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>

#include "core/base/strong.hpp"
#include "core/keyring/signer.hpp"
#include "core/raft/snapshot.hpp"
#include "core/raft/types.hpp"
#include "core/server/entries.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// Names a state by its past. Two states have the same origin if the same entries were applied to the empty state.
using Origin = base::Strong<struct OriginTag>;
/// Of a state that was restored from a snapshot. Nothing is shared for it, so a fault of the restore stays visible.
inline constexpr Origin unknown_origin{0};
inline constexpr Origin empty_origin{1};

class PureResults : public keyring::KnownSignatures {
 public:
  /// The same bytes, perhaps those that another server holds.
  virtual raft::Payload shared(raft::Payload bytes) = 0;
  /// decode_command().
  virtual std::expected<DecodedCommand, Unreadable> decode(const raft::Entry& entry, std::uint32_t known) = 0;
  /// State::apply(), of the command that decode() has just returned or of any other. Moves `origin` on with the state.
  virtual state::Applied apply(state::State& state, Origin& origin, std::uint64_t log_index,
                               const std::shared_ptr<const state::Command>& command) = 0;
  /// The verified snapshot of a state of that origin, if another server has built it. Null: none has.
  virtual raft::SnapshotRef find_snapshot(Origin origin, const raft::SnapshotMeta& meta, std::size_t chunk_bytes) = 0;
  virtual void add_snapshot(Origin origin, std::size_t chunk_bytes, const raft::SnapshotRef& verified) = 0;
};

}  // namespace core::server
