// This server's copy of the log and the state. It owns Consensus, and queues its outputs for the other parts.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <utility>

#include "core/server/consensus/consensus.hpp"
#include "core/server/turn.hpp"

namespace core::server {

class Replica {
 public:
  Replica(Config& config, Calls& calls) : config_(config), calls_(calls) {}

  /// Creates Consensus, which must then recover its log.
  void open(Consensus::Config config, Rng rng);
  bool is_open() const { return consensus_.has_value(); }
  /// Whether the log was recovered. raft(), peers() and id() require this.
  bool has_raft() const { return consensus_ && consensus_->raft() != nullptr; }

  /// Calls a method of Consensus whose parameters are the time, `args`, the outputs and the effects.
  template <class Method, class... Args>
  auto run(Turn& turn, Method method, Args&&... args) {
    turn.needs_scheduling = true;
    return (*consensus_.*method)(turn.now, std::forward<Args>(args)..., outputs_.back_end(), turn.out);
  }
  raft::ProposalId propose(Now now, state::Command&& command, Wish wish, Effects& effects) {
    return consensus_->propose(now, std::move(command), outputs_.back_end(), effects.world, wish);
  }
  raft::ProposalId change(Now now, const raft::ConfigurationChange& change, Effects& effects) {
    return consensus_->change(now, change, outputs_.back_end(), effects.world);
  }
  bool has_output() const { return !outputs_.empty(); }
  Consensus::Output take_output() { return outputs_.take(); }

  Consensus* operator->() { return &*consensus_; }
  const Consensus* operator->() const { return &*consensus_; }
  const raft::Raft& raft() const { return *consensus_->raft(); }
  const raft::Configuration& peers() const { return raft().configuration(); }
  const std::string& id() const { return raft().config().self; }
  /// The name of the cluster that the log belongs to, or an empty string.
  const std::string& cluster() const;
  /// Finds a peer by `address`, or by `id` if the address is empty. The error is meant for an operator.
  std::expected<raft::Server, std::string> find_peer(const std::string& id, const std::string& address) const;
  /// Whether the peer has recently answered this leader.
  bool hears(Now now, const std::string& server_id) const;

  using Hooks = parts::Hooks<parts::Timer, Stalled, SettingsChanged, Consensus::StateReplaced>;
  void on(Turn& turn, const Stalled&) { run(turn, &Consensus::stalled); }
  void on(Turn& turn, const SettingsChanged& changed);
  void on(Turn& turn, const Consensus::StateReplaced&);
  void wake(Turn& turn) { run(turn, &Consensus::wake); }
  Instant deadline() const { return consensus_->deadline(); }

 private:
  Config& config_;
  Calls::Owner calls_;
  std::optional<Consensus> consensus_;
  base::Queue<Consensus::Output> outputs_;
};

}  // namespace core::server
