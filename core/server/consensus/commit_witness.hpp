// Detects a server that lost acknowledged log entries because its data directory was restored from an older copy. Raft
// assumes that synced data is never lost, so it cannot detect this.
//
// There are four signs, none of which can occur while all disks keep their synced data:
// - A heartbeat's commit index is beyond this server's log. A leader never sends a commit index above what the
//   follower has acknowledged, so this server was restored.
// - A leader overwrites committed entries, so it was elected with the vote of a restored server.
// - The term of a committed entry has a second leader, so a restored server voted twice in that term.
// - A peer's vote messages show a committed entry that a candidate lacks. A correct majority never elects that
//   candidate (Raft §5.4.1), so withholding the vote is harmless, and keeps a restored server from electing it.
//
// Raft does not persist the commit index, so the last committed entry and its leader are written to a small mark file,
// without a sync. The file is only evidence and never causes a commit.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/raft/raft.hpp"
#include "core/world/disk.hpp"

namespace core::server {

/// An entry that is known to be committed, or zero if there is none.
struct CommitMark {
  raft::Term term;
  raft::Index index;
  friend auto operator<=>(const CommitMark&, const CommitMark&) = default;
};

class CommitWitness {
 public:
  static constexpr const char* mark_file = "committed";
  /// The server refuses to start while this file exists, unless an operator forces recovery with peers.json.
  static constexpr const char* older_copy_file = "older-copy";

  /// `directory` contains the log and snapshot directories. `noted` is the content of its `mark_file`.
  CommitWitness(std::string directory, const std::string& noted);

  /// Returns the last entry in this server's log that is known to be committed.
  CommitMark own(const raft::Raft& raft) const;
  /// Returns the write that updates the mark file, if it is outdated. Add it to each log batch.
  std::optional<world::WriteAt> take_note(const raft::Raft& raft);
  /// Call after each Raft step. If no log batch follows a commit, the mark file must be written at deadline().
  void look(Instant now, const raft::Raft& raft);
  Instant deadline() const { return note_at_; }

  /// Whether this is a vote message that carries the sender's own() mark. The receiver passes the mark to peer_holds().
  static bool is_about_votes(const raft::Message& message);
  void peer_holds(CommitMark mark) { floor_ = std::max(floor_, mark); }
  /// Whether the message would help elect a server that lacks a peer's committed entry. Such a message must be dropped.
  bool helps_a_short_log(const raft::Raft& raft, const raft::Message& message) const;
  CommitMark floor() const { return floor_; }

  static bool proves_own_rollback(const raft::Raft& raft, const raft::Message& message);
  /// Returns the disk operations that create `older_copy_file`.
  std::vector<world::DiskOp> mark_as_older_copy(const std::string& text) const;

  struct Loss {
    raft::Index first;                      // the leader's log diverges at this index or earlier
    raft::Index last;                       // the highest index that this server knows to be committed
    bool is_applied;                        // the entries were applied to this server's state
    bool is_same_term;                      // the leader's entries have the same term, so Raft cannot replace them
    std::string file;                       // relative to the data directory
    std::vector<world::DiskOp> keep_aside;  // saves the lost entries; must be durable before the log is truncated
  };
  /// Returns the committed entries that a leader's message would overwrite, and stops treating them as committed.
  std::optional<Loss> take_loss(const raft::Raft& raft, const raft::ServerId& from, const raft::Message& message);

 private:
  bool is_second_leader(const raft::ServerId& from, const raft::Message& message) const;

  std::string directory_;
  CommitMark noted_;
  std::uint32_t noted_leader_ = 0;  // checksum of the leader ID for `noted_.term`; zero if unknown
  CommitMark floor_;                // the highest peer mark since a leader was last known
  Instant note_at_ = Instant::never();
};

}  // namespace core::server
