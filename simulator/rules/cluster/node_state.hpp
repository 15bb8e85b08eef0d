// NODESTATE: the status of a node follows its heartbeats: one that is up and reaches a steady leader is not held to be
// down, and one that is gone is not held to be ready, for longer than its time to live and the grace allow.
#pragma once

#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/health.hpp"

namespace simulator::checkers {

class NodeState final : public Checker {
 public:
  /// The servers' heartbeat settings.
  struct Heartbeats {
    core::Duration min_ttl = std::chrono::seconds(10);
    core::Duration grace = std::chrono::seconds(10);
    core::Duration failover_ttl = std::chrono::minutes(5);
    double max_per_second = 50;
  };

  /// Checks one region.
  NodeState(const Cluster& cluster, std::size_t region, const Heartbeats& heartbeats);
  /// Accepts any struct with the same fields, such as the server's own.
  template <class Settings>
  NodeState(const Cluster& cluster, std::size_t region, const Settings& settings)
      : NodeState(cluster, region,
                  Heartbeats{settings.min_ttl, settings.grace, settings.failover_ttl, settings.max_per_second}) {}
  std::string_view invariant() const override { return "NODESTATE"; }
  std::optional<std::string> committed(const Commit& commit) override;
  std::optional<std::string> at_intervals(const Round& round) override;

 private:
  // A client as it was found at each look since `since`.
  struct Client {
    NodeId node;
    enum class Is { unknown, well, gone } is = Is::unknown;
    TrueTime since;
    std::uint64_t life = 0;  // at the last look
  };
  void look_for_down_nodes(const core::state::State& state);
  void note(Client& client, Client::Is is, TrueTime at) const;
  std::optional<std::string> judge(const Round& round, const Client& client, const core::state::State& state) const;

  std::size_t region_;
  core::Duration patience_;  // with a leader that was there all the time
  core::Duration failover_;  // what a new one gives the nodes it inherits
  std::vector<Client> clients_;
  std::optional<NodeId> leader_;
  core::raft::Term term_;
  TrueTime led_since_;
  // Whether the leader holds any node to be down, as of this index of its table.
  bool is_any_down_ = false;
  std::optional<std::uint64_t> nodes_index_;
};

}  // namespace simulator::checkers
