// Judges every step of every server in a cluster. It needs Raft's own events and effects, so it runs in `nomad-sim
// raft`.
#pragma once

#include <deque>

#include "simulator/rules/raft/safety/commits.hpp"
#include "simulator/rules/raft/steps/elections.hpp"
#include "simulator/rules/raft/steps/leading.hpp"
#include "simulator/rules/raft/steps/replies.hpp"
#include "simulator/rules/raft/steps/requests.hpp"

namespace simulator::raft_rules {

class StepRules {
 public:
  explicit StepRules(std::size_t servers) : servers_(servers) {}

  /// Call it after the safety rules have held for this step, and before its effects are carried out.
  std::optional<checkers::Violation> check(std::size_t server, Instant now, const Event& event, const Effects& effects,
                                           const Raft& raft, const Disks& disks, const Commits& commits);
  /// The server's state after its last checked step.
  const Before& last_seen(std::size_t server) const { return servers_[server].before; }
  std::size_t pending_reads(std::size_t server) const { return servers_[server].requests.pending_reads(); }

 private:
  /// What is remembered of a server since its start.
  struct Memory {
    Before before;
    std::deque<std::pair<PersistSequence, Instant>> writes;  // pending, with the time of each request
    Instant disk_answered;
    Duration slowest_write{};
    Duration last_write{};
    Replies replies;
    Elections elections;
    Leading leading;
    Requests requests;

    /// Returns Step::disk_silence.
    std::optional<Duration> track_writes(Instant now, const Event& event, const Effects& effects);
  };
  void extend_leader_log(const Raft& raft, const Commits& commits);

  std::vector<Memory> servers_;
  std::map<Term, LeaderLog> leaders_;
};

}  // namespace simulator::raft_rules
