// SMSAFE: an index once committed has its entry for ever: no server, in any of its lives, commits another there, and
// none commits what no leader has decided.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "simulator/rules/raft/safety/view.hpp"

namespace simulator::raft_rules {

class Commits {
 public:
  /// `in_order`: all servers are seen at every moment, so that nobody can know a commit before a leader decides it.
  explicit Commits(std::size_t servers, bool in_order = true) : in_order_(in_order), checked_(servers) {}
  static constexpr const char* rule = "SMSAFE";
  Wrong check(const View& view);
  /// The history begins with this snapshot. Call it before check().
  void begin_after(const core::raft::SnapshotMeta& first) { first_ = first; }

  Wrong check_snapshot(const std::string& name, const core::raft::SnapshotMeta& meta) const;
  std::uint64_t memory() const;

  std::uint64_t length() const { return first_.index.value + entries_.size(); }
  /// Of the entry that is committed at an index up to length().
  core::raft::Term term_at(core::raft::Index index) const {
    return index <= first_.index ? first_.term : at(index).term;
  }
  const core::raft::Entry& at(core::raft::Index index) const { return kept_at(index.value).entry; }
  /// The last index that was committed in a term before this one.
  core::raft::Index decided_before(core::raft::Term term) const;

 private:
  struct Checked {
    std::uint64_t life = 0;
    std::uint64_t up_to = 0;
    // The term in which it led when it was last seen: it may decide, and step down within the term, in one event.
    std::optional<core::raft::Term> led;
  };
  struct Kept {
    core::raft::Entry entry;
    std::string server;
  };
  const Kept& kept_at(std::uint64_t index) const { return entries_[index - first_.index.value - 1]; }

  bool in_order_;
  core::raft::SnapshotMeta first_;
  std::vector<Checked> checked_;
  std::vector<Kept> entries_;                               // those after `first_`
  std::map<core::raft::Term, std::uint64_t> last_decided_;  // the last index known to be committed in each term
  // By leaders, who may decide more than they hand out at once, and step down before the rest of it.
  core::raft::Index decided_;
};

/// A leader's log holds every entry that was committed in a term before its own (Raft §5.4).
struct Complete {
  static constexpr const char* rule = "COMPLETE";
  explicit Complete(std::size_t /*servers*/) {}
  static Wrong check(const View& view, const Commits& commits);
};

/// A committed entry that is on a server's disk stays in its log, across restarts.
class Immutable {
 public:
  static constexpr const char* rule = "IMMUTABLE";
  explicit Immutable(std::size_t servers) : kept_(servers) {}
  Wrong check(const View& view, const Commits& commits);

 private:
  struct Kept {
    std::uint64_t disk = 0;
    core::raft::Index index;  // the last one that is committed, and was durable here
  };
  std::vector<Kept> kept_;
};

/// Only logged entries are committed, and only committed entries are applied or compacted.
struct Prefix {
  static constexpr const char* rule = "PREFIX";
  explicit Prefix(std::size_t /*servers*/) {}
  static Wrong check(const View& view);
};

}  // namespace simulator::raft_rules
