// Creates the Leadership when this server is elected, passes events to its duties, and destroys it when the server
// steps down. It is the Leader that the duties see, and holds what they keep from one term to the next.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/server/leader/leadership.hpp"
#include "core/server/start/cluster_identity.hpp"

namespace core::server {

class LeaderRole : public Leader {
 public:
  LeaderRole(Config& config, Rng& rng, Calls& calls, NodeCredentials& credentials, Replica& replica, GossipPool& pool,
             const ClusterIdentity& cluster);
  virtual ~LeaderRole() = default;

  /// Null unless this server is the leader.
  Leadership* leadership() { return leadership_ ? &*leadership_ : nullptr; }
  bool is_established() const { return leadership_ && leadership_->is_established(); }
  /// Returns the duties, for a caller that lets one of them act. This server must be the leader.
  Leadership& lead(Turn& turn);
  /// Assigns ready evaluations to idle workers.
  void schedule(Turn& turn);
  /// Stops automatic changes of the peer set, in later terms too, because this server is leaving.
  void retire() { is_retiring_ = true; }
  bool is_retiring() const { return is_retiring_; }
  model::AutopilotConfig autopilot_config() const;
  void add_metrics(std::vector<base::Metric>& out) const;

  using Hooks = parts::Hooks<parts::Timer, Consensus::LeadershipChanged, Consensus::TermReached, Consensus::Applied,
                             Consensus::ProposalFailed, Consensus::ConfigurationCommitted, Consensus::StateReplaced,
                             MembersChanged, Stalled, SettingsChanged>;
  void on(Turn& turn, const Consensus::LeadershipChanged&);
  void on(Turn& turn, const Consensus::TermReached&) { establish(turn); }
  void on(Turn& turn, const Consensus::Applied& applied);
  void on(Turn& turn, const Consensus::ProposalFailed& failed);
  void on(Turn& turn, const Consensus::ConfigurationCommitted& committed);
  void on(Turn& turn, const Consensus::StateReplaced&);
  void on(Turn& turn, const MembersChanged&) { reconcile_peers(turn); }
  void on(Turn& turn, const Stalled& stalled);
  void on(Turn& turn, const SettingsChanged& changed);
  void wake(Turn& turn);
  Instant deadline() const { return is_established() ? leadership_->deadline() : Instant::never(); }

  const Config& config() const override { return config_; }
  const state::State& state() const override { return replica_->state(); }
  Rng& rng() override { return rng_; }
  Chances& chances() override { return chances_; }
  NodeCredentials& credentials() override { return credentials_; }
  bool knows(std::uint32_t level) const override { return replica_->level() >= level; }
  bool probably_knows(std::uint32_t level) const override;
  std::vector<std::string> server_addresses() const override { return cluster_.server_addresses(); }
  void propose(Now now, state::Command command, Proposal proposal, Effects& effects) override;
  bool is_taking_instances() const override;
  void ask_region(std::string region, wire::rpc::ApiForward request, RegionAnswer then, Effects& effects) override;
  world::ComputeToken next_computation() override;
  void call_http(const world::CallHttp& call, const HttpAnswer& then, Effects& effects) override;
  std::optional<Duration> time_without_leader() const override;
  bool follows_restart() const override { return follows_restart_ && share_heartbeat_settings(); }
  std::vector<std::string> gossip_keys() const override { return pool_->gossip().keys(); }
  void count(const char* metric, std::uint64_t more) override { counted_[metric] += more; }

  // For the few duties that use Raft and gossip.
  Replica& replica() { return replica_; }
  GossipPool& pool() { return pool_; }
  const ClusterIdentity& cluster() const { return cluster_; }

 private:
  bool share_heartbeat_settings() const;
  void begin_leadership();
  void establish(Turn& turn);
  void end_leadership(Turn& turn, const wire::rpc::Failure& why);
  void settled(Turn& turn, raft::ProposalId id, const Outcome& outcome);
  void reconcile_peers(Turn& turn);

  Config& config_;
  Rng& rng_;
  Calls::Owner calls_;  // the duties' calls, which are cancelled when leadership ends
  NodeCredentials& credentials_;
  Replica& replica_;
  GossipPool& pool_;
  const ClusterIdentity& cluster_;
  Chances chances_;
  std::map<std::string, std::uint64_t> counted_{{"nomad.member.duplicate_address", 0},
                                                {"nomad.plan.node_rejected", 0},
                                                {"nomad.replication.failed", 0},
                                                {"nomad.replication.rows", 0}};
  Instant nodes_have_until_{};  // after a pause of this process, no heartbeat expires before this time
  bool knows_leader_ = false;
  std::optional<Instant> leader_lost_at_;        // unset until this process has seen a leader
  std::optional<Duration> time_without_leader_;  // from an election until this leader is established
  bool follows_restart_ = false;                 // in the same time
  bool is_retiring_ = false;
  std::optional<Leadership> leadership_;
};

}  // namespace core::server
