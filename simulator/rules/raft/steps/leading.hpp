// Judges one leadership by the replies that the leader has really received in its term.
//
// ACK: a match index is the highest index that the follower has acknowledged.
// REPLICATE: the leader sends its own entries and commit index, as soon as its limits allow and within them. It sends
// heartbeats on time, and commits what a quorum has acknowledged.
// LEASE: its lease is valid exactly while a quorum has answered recent messages. It steps down if and only if it has
// lost its quorum, its disk or its place as a voter.
#pragma once

#include "simulator/rules/raft/steps/step.hpp"

namespace simulator::raft_rules {

class Leading {
 public:
  /// The send time and round of a heartbeat. A heartbeat with a higher stamp was sent later.
  using Stamp = std::pair<std::uint64_t, std::uint64_t>;

  struct Peer {
    Instant heard;  // its last reply; at first, when it became a peer
    Instant last_heartbeat;
    Instant last_member;  // the last step at which it was in the configuration, or was removed
    bool is_member = true;
    Index removed_at{};  // the configuration that removed it, if it is not a member
    Instant vouched{};   // the send time of the latest message that it answered
    Stamp answered{};
    Index match{};
    Index next{};
    bool probing = true;
    bool may_probe = true;  // it has replied since the last probe
    Index told_commit{};
    std::optional<std::pair<Index, Instant>> notice{};       // a commit index that it must be told by that time
    std::vector<std::pair<Index, std::size_t>> in_flight{};  // the last index and the bytes of each request
  };

  explicit Leading(Instant elected = {}) : lease_from_(elected), reconfigured_(elected) {}

  /// Records the step's event. Call it before check().
  void hear(const Step& step);
  void check(const Step& step);

  /// Null for the leader itself and for servers that it does not replicate to.
  const Peer* find(const ServerId& id) const;
  Stamp last_heartbeat() const { return last_heartbeat_; }
  /// The highest match index among the voters that answered within the lease, if there are any.
  std::optional<Index> best_successor(const Step& step) const;

 private:
  void check_peer_list(const Step& step);
  void check_append(const Step& step, const ServerId& to, const AppendEntries& request);
  void check_commit(const Step& step) const;
  void check_lease(const Step& step) const;
  void check_step_down(const Step& step) const;
  bool hears_quorum(const Step& step, Duration within) const;

  std::map<ServerId, Peer> peers_;
  Instant lease_from_;  // replies to earlier messages give no lease
  bool lease_void_ = false;
  Instant reconfigured_;
  Stamp last_heartbeat_;
  bool match_rose_ = false;  // in this step
};

}  // namespace simulator::raft_rules
