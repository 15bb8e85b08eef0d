// VOTE, of terms and candidates. A server adopts each later term that it hears of, and starts a term itself only after
// a quorum's pre-votes or at its leader's request. It leads as soon as a quorum has voted for it, and no sooner. A
// voter campaigns when its leader has been silent or disconnected, and not before.
#pragma once

#include <set>

#include "simulator/rules/raft/steps/step.hpp"

namespace simulator::raft_rules {

class Elections {
 public:
  void check(const Step& step);

 private:
  void check_term(const Step& step);
  void check_votes(const Step& step);

  std::set<ServerId> pre_votes_;  // received since it was last a follower or a candidate
  std::set<ServerId> votes_;
  Instant began_;                       // its last election
  std::optional<RequestVote> request_;  // that it must send once its own vote is on disk
};

}  // namespace simulator::raft_rules
