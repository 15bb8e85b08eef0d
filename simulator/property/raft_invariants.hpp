// Applies Raft's safety rules (rules/raft/safety) to servers without an agent. It stands in for their state machines,
// so it also checks what Raft hands to them. It is a value, which the exhaustive search copies with each state.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/raft/raft.hpp"
#include "simulator/property/raft_disk.hpp"
#include "simulator/rules/raft/safety/safety.hpp"

namespace simulator::property {

/// An invariant that fell, and how, in a sentence.
struct Broken {
  std::string invariant;
  std::string how;
  std::string text() const { return invariant + ": " + how; }
};

/// Shows the disks of a small cluster to the rules.
class RaftDisks final : public raft_rules::Disks {
 public:
  explicit RaftDisks(std::span<const RaftDisk* const> disks) : disks_(disks) {}
  Summary summary(std::size_t server) const override;
  core::raft::Term term_at(std::size_t server, core::raft::Index index) const override;
  bool holds(std::size_t server, core::raft::Index index, core::raft::Term term) const override {
    return disks_[server]->has(index, term);
  }

 private:
  std::span<const RaftDisk* const> disks_;
};

class RaftInvariants {
 public:
  explicit RaftInvariants(std::vector<core::raft::ServerId> servers);

  /// `server` begins a life with what is on its disk.
  void restarted(std::size_t server, const RaftDisk& disk);
  /// `server` has handled an event and answered with `effects`, none of which is carried out yet. `disks` are those
  /// of all servers, of those that are down too. Whether append_memory() would now write something else.
  bool observe(std::size_t server, const core::raft::Raft& raft, const core::raft::Effects& effects,
               std::span<const RaftDisk* const> disks, bool connection_closed = false);

  /// `server` is about to be asked for a read: what is committed anywhere by now, the answer must know.
  void read_asked(core::raft::ReadId id) { reads_[id] = core::raft::Index{committed()}; }
  /// `server` has taken a snapshot, or is about to.
  void check_snapshot(std::size_t server, const core::raft::SnapshotMeta& meta);
  /// `server`'s disk has written.
  void check_disk(std::size_t server, const RaftDisk& disk);
  /// What a snapshot's chunk number `number` of `chunks` says, so that one that is mixed up shows.
  static std::string chunk_text(core::raft::Index snapshot, std::size_t number, std::size_t chunks);

  /// The first that fell.
  const std::optional<Broken>& broken() const { return broken_; }
  void fell(std::string invariant, std::string how);
  /// How many entries have been committed anywhere.
  std::size_t committed() const { return safety_.commits.length(); }
  const raft_rules::Commits& commits() const { return safety_.commits; }
  /// All that is remembered beyond what the servers are now, as bytes: equal bytes, equal verdicts on equal futures.
  void append_memory(std::string& out) const;

 private:
  struct Seen {
    std::uint64_t life = 1;
    core::raft::Index applied;  // of this life, or by the snapshot it began with
  };

  void note(const char* rule, raft_rules::Wrong wrong);
  void check_applied(std::size_t server, const core::raft::Committed& range);
  void check_received(std::size_t server, const core::raft::Snapshot& snapshot);
  void check_installed(std::size_t server, const core::raft::SnapshotMeta& meta);
  void check_read(std::size_t server, const core::raft::ReadReady& read);

  std::vector<core::raft::ServerId> servers_;
  std::optional<Broken> broken_;
  std::vector<Seen> seen_;  // by server
  raft_rules::Safety safety_;
  std::map<core::raft::ReadId, core::raft::Index> reads_;
};

}  // namespace simulator::property
