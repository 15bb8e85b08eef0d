// Works out the reply that each request deserves. A server sends no other replies, and sends these once its disk
// allows.
//
// ACK: an acknowledged entry is the leader's entry, and is on the follower's disk when the reply leaves. A follower
// accepts exactly the entries that fit its log, removes only entries that the leader lacks, and commits what the
// request confirms. VOTE: a vote or pre-vote is granted if and only if the candidate's term and log allow it, no other
// candidate has the vote, and no leader is protected. A vote is on disk before it is sent.
#pragma once

#include "simulator/rules/raft/steps/step.hpp"

namespace simulator::raft_rules {

class Replies {
 public:
  void check(const Step& step);

 private:
  struct Owed {
    ServerId to;
    Message message;
    Index confirms;  // the highest entry that it acknowledges and may have to wait for
  };
  void owe(const Step& step, Message message, Index confirms = {});
  void on(const Step& step, const RequestPreVote& request);
  void on(const Step& step, const RequestVote& request);
  void on(const Step& step, const AppendEntries& request);
  void on(const Step& step, const Heartbeat& request);
  void on(const Step& step, const InstallSnapshot& request);
  void on(const Step&, const auto&) {}
  void check_sent(const Step& step, const Send& send);

  std::vector<Owed> owed_;
  bool may_have_dropped_ = false;  // more replies have waited than Raft keeps
  Index confirmed_;                // by this term's leader
  Index commit_;                   // what the commit index must be after this step, if the server does not lead
};

}  // namespace simulator::raft_rules
