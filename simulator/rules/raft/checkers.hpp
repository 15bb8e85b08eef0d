// Applies the rules of safety/ to the servers of whole clusters and recordings. Each rule is defined in its header
// there.
#pragma once

#include "simulator/rules/raft/durable_log.hpp"
#include "simulator/rules/raft/history.hpp"
#include "simulator/rules/raft/safety/safety.hpp"

namespace simulator::checkers {

template <class Check>
class OfRaft : public Checker {
 public:
  explicit OfRaft(std::size_t servers = 0) : check_(servers) {}
  std::string_view invariant() const override { return Check::rule; }
  std::optional<std::string> saw(const Sight& sight) override { return check_.check(raft_view(sight)); }
  Check& rule() { return check_; }

 private:
  Check check_;
};

template <class Check>
class OfRaftHistory : public Checker {
 public:
  OfRaftHistory(std::size_t servers, const History& history) : check_(servers), history_(history) {}
  std::string_view invariant() const override { return Check::rule; }
  std::optional<std::string> saw(const Sight& sight) override { return check_.check(raft_view(sight), history_); }

 private:
  Check check_;
  const History& history_;
};

template <class Check>
class OfRaftDisks : public Checker, private raft_rules::Disks {
 public:
  /// The disks must outlive this object.
  explicit OfRaftDisks(const DurableLogs& disks) : check_(disks.size()), disks_(disks) {}
  std::string_view invariant() const override { return Check::rule; }
  std::optional<std::string> saw(const Sight& sight) override { return check_.check(raft_view(sight), *this); }

 private:
  Summary summary(std::size_t server) const override {
    const DurableLog& disk = *disks_[server];
    return {disk.hard_state(), disk.base(), disk.last_index(), disk.snapshot(), disk.replacements()};
  }
  core::raft::Term term_at(std::size_t server, core::raft::Index index) const override {
    return disks_[server]->term_at(index);
  }
  bool holds(std::size_t server, core::raft::Index index, core::raft::Term term) const override {
    return disks_[server]->holds(index, term);
  }

  Check check_;
  const DurableLogs& disks_;
};

using Elect = OfRaft<raft_rules::Elect>;
using LogMatch = OfRaft<raft_rules::LogMatch>;
using Mono = OfRaft<raft_rules::Mono>;
using Changes = OfRaft<raft_rules::Changes>;
using Prefix = OfRaft<raft_rules::Prefix>;
using Complete = OfRaftHistory<raft_rules::Complete>;
using Immutable = OfRaftHistory<raft_rules::Immutable>;
using Durable = OfRaftDisks<raft_rules::Durable>;
using Matches = OfRaftDisks<raft_rules::Matches>;
using Quorum = OfRaftDisks<raft_rules::Quorum>;

}  // namespace simulator::checkers
