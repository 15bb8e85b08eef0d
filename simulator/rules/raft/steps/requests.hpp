// Judges the answers to a server's owner. Each request is answered once, and is refused only for a reason that is true.
//
// READINDEX: a read is confirmed if and only if a quorum has answered, in this term, heartbeats that were sent after
// the read began. (LIN compares its index with the commit index of every server at that time.) PROPOSE: an accepted
// command or membership change is in the log as it was asked for. TRANSFER: the chosen voter is told to campaign once
// it has the whole log, and a transfer ends within an election timeout.
#pragma once

#include "simulator/rules/raft/steps/leading.hpp"

namespace simulator::raft_rules {

class Requests {
 public:
  /// `leading` has heard this step's event, but has not seen its effects.
  void check(const Step& step, const Leading& leading);
  std::size_t pending_reads() const { return reads_.size(); }

 private:
  struct Transfer {
    std::optional<ServerId> target;  // empty: the leader chooses
    Instant deadline;
    bool told = false;
  };
  void begin_read(const Step& step, ReadId id, const Leading& leading);
  void check_reads(const Step& step, const Leading& leading);
  void check_commands(const Step& step, std::span<const Proposed> proposals) const;
  void check_change(const Step& step, const ConfigurationProposed& proposal, const Leading& leading) const;
  void check_transfer(const Step& step, const Leading& leading);

  std::map<ReadId, Leading::Stamp> reads_;  // with the last heartbeat that was sent before each
  std::optional<Transfer> transfer_;
};

}  // namespace simulator::raft_rules
