// The leader reconciles Raft peers with gossip members, one change at a time. Autopilot decides which servers to
// promote and which dead servers to remove.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/server/leader/duty.hpp"
#include "core/server/membership/autopilot.hpp"
#include "core/server/membership/membership.hpp"

namespace core::server {

class GossipPool;
class LeaderRole;
class Replica;

class PeerSet : public Duty {
 public:
  explicit PeerSet(LeaderRole& leader);

  void begin(Now now, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override;

  /// Adds, updates or removes a peer if needed.
  void reconcile(Now now, Effects& effects);
  /// Proposes the change, unless another is pending.
  void change(Now now, const raft::ConfigurationChange& change, Effects& effects);
  /// Call when a proposed change has committed or failed.
  void settled(raft::ProposalId proposal, const std::string& error, Effects& effects);
  /// Records that an operator removed the peer. It is not re-added immediately, although gossip may still report it
  /// alive.
  void removed_by_hand(Now now, const std::string& id);
  /// Records that this server waits to leave until the others are a quorum without it.
  void leader_wants_to_leave() { leader_is_leaving_ = true; }

  const Autopilot& autopilot() const { return autopilot_; }

 private:
  std::optional<raft::ConfigurationChange> next_change(Now now, Effects& effects);
  bool is_taken(const std::string& by_id, const ServerMember& member, Effects& effects);
  Autopilot::Sight sight_of_servers(Now now) const;
  void look_at_servers(Now now, Effects& effects);

  LeaderRole& leader_;
  Replica& replica_;
  GossipPool& pool_;
  Autopilot autopilot_;
  std::optional<raft::ProposalId> changing_;
  std::set<std::string> at_taken_address_;          // IDs of servers with a duplicate address
  std::map<std::string, Instant> removed_by_hand_;  // when each removed server may be added again
  bool leader_is_leaving_ = false;
  Instant begun_at_ = Instant::never();
  Instant reconcile_at_ = Instant::never();
  Instant look_at_servers_ = Instant::never();
};

}  // namespace core::server
