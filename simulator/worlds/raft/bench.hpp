// A Raft cluster with drawn settings, under all of Raft's rules. It keeps the story and the counts of one history.
#pragma once

#include "simulator/property/raft_cluster.hpp"
#include "simulator/rules/raft/steps/steps.hpp"
#include "simulator/worlds/small_world.hpp"

namespace simulator::worlds {

class RaftBench {
 public:
  RaftBench(io_sim::Stream setup, Detail detail);

  property::RaftCluster& cluster() { return cluster_; }
  static std::string id_of(std::size_t server) { return "n" + std::to_string(server + 1); }
  /// Adds a line to the story.
  void tell(const std::string& text);
  /// Ends all faults and checks HEAL and STEADY: a leader is elected, every member catches up, requests succeed, and
  /// the cluster then keeps its leader and sends only heartbeats.
  Outcome finish() &&;

 private:
  property::RaftOptions draw_options(io_sim::Stream& setup);
  void judge(property::RaftCluster& cluster, std::size_t server, const core::raft::Event& event,
             const core::raft::Effects& effects);
  void count(std::size_t server, const core::raft::Raft& raft, const core::raft::Event& event,
             const core::raft::Effects& effects);
  bool has_converged() const;
  void check_recovery();

  Detail detail_;
  Outcome out_;
  std::uint64_t transfers_ = 0;  // messages with entries or snapshot chunks
  std::size_t servers_;
  raft_rules::StepRules rules_;
  property::RaftCluster cluster_;  // last, because its constructor already calls judge()
};

/// The first value is the simplest.
template <class T>
T pick(io_sim::Stream& stream, std::initializer_list<T> values) {
  return std::data(values)[stream.below(values.size())];
}

}  // namespace simulator::worlds
