// Notices when Raft's promise was broken from outside: a server's folder was put back from an older copy, so that it
// has forgotten entries that it acknowledged. Raft trusts every disk and cannot see this.
//
// Four things prove it, and none of them can happen while all disks keep what they synced:
// - A leader's heartbeat commits more than this server's log holds. Leaders send no more than the follower has
//   confirmed, so this server is the older copy.
// - A leader sends other entries in place of committed ones. It was elected with the vote of an older copy.
// - A second server leads the term of those entries. The older copy has voted twice in it.
// - A peer says, with its vote messages, that it holds a committed entry which a candidate lacks. An honest majority
//   never elects that candidate (Raft §5.4.1), so withholding the vote costs nothing, and it stops an older copy.
//
// Raft forgets the commit index when it restarts. So the last committed entry and its leader are noted in a small file,
// without a sync. The note is evidence only: nothing is ever committed because of it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/raft/raft.hpp"
#include "core/world/disk.hpp"

namespace core::server {

/// An entry that is known to be committed. Zero: none.
struct CommitMark {
  raft::Term term;
  raft::Index index;
  friend auto operator<=>(const CommitMark&, const CommitMark&) = default;
};

class CommitWitness {
 public:
  static constexpr const char* mark_file = "committed";
  /// While this file is there, the server does not start.
  static constexpr const char* older_copy_file = "older-copy";

  /// `directory` holds the log's and the snapshots' folders. `noted` are the bytes of its `mark_file`.
  CommitWitness(std::string directory, const std::string& noted);

  /// The last committed entry that this server's log holds.
  CommitMark own(const raft::Raft& raft) const;
  /// The write that brings the note up to date, if it is behind. It goes with each batch of the log.
  std::optional<world::WriteAt> take_note(const raft::Raft& raft);
  /// Call after each step of Raft. When no batch follows a commit, the note is due by itself at deadline().
  void look(Instant now, const raft::Raft& raft);
  Instant deadline() const { return note_at_; }

  /// Whether a message carries its sender's own(), and what the receiver does with it.
  static bool is_about_votes(const raft::Message& message);
  void peer_holds(CommitMark mark) { floor_ = std::max(floor_, mark); }
  /// Whether the message would help to elect a server that lacks what a peer holds. It must then be dropped.
  bool helps_a_short_log(const raft::Raft& raft, const raft::Message& message) const;
  CommitMark floor() const { return floor_; }

  static bool proves_own_rollback(const raft::Raft& raft, const raft::Message& message);
  /// Creates `older_copy_file`.
  std::vector<world::DiskOp> mark_as_older_copy(const std::string& text) const;

  struct Loss {
    raft::Index first;                      // the leader's log differs from here on, or earlier
    raft::Index last;                       // this server knows entries up to here to be committed
    bool is_applied;                        // they are part of this server's state
    bool is_same_term;                      // the leader's entries have the same term, so Raft cannot replace them
    std::string file;                       // from the data directory
    std::vector<world::DiskOp> keep_aside;  // must reach the disk before the log is cut
  };
  /// The committed entries that a leader's message would replace. They count as committed no longer.
  std::optional<Loss> take_loss(const raft::Raft& raft, const raft::ServerId& from, const raft::Message& message);

 private:
  bool is_second_leader(const raft::ServerId& from, const raft::Message& message) const;

  std::string directory_;
  CommitMark noted_;
  std::uint32_t noted_leader_ = 0;  // a checksum of the ID that led `noted_.term`; zero: not known
  CommitMark floor_;                // the highest that a peer has shown since this server last knew a leader
  Instant note_at_ = Instant::never();
};

}  // namespace core::server
