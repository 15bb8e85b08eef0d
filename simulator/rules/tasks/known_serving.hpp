// Decides when the servers must know the truth about an instance (worlds/cluster/serving.hpp). These are the deadlines
// of docs/reference/rules.md, and every rule that compares an answer or a decision with the hosts uses them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::checkers {

class KnownServing {
 public:
  /// `silence` is the longest time until the servers mark a silent node. The references must outlive this object.
  KnownServing(const Cluster& cluster, const Scenario& scenario, const FaultTimes& faults, std::size_t region,
               core::Duration silence);

  /// Call every few seconds, to detect changes of the leader.
  void look();
  /// Returns whether the allocation serves, if the servers must have known that for at least `margin`.
  std::optional<bool> serves(const core::model::Allocation& alloc, core::Duration margin = {}) const;
  /// The same for one of its services, which discovery judges by that service's checks.
  std::optional<bool> serves(const core::model::Allocation& alloc, const std::string& service,
                             core::Duration margin) const;
  /// Whether nothing has delayed the messages between this client and the leader during the last `span`.
  bool is_undisturbed(NodeId client, core::Duration span) const;

  /// Call for the stored row before a report changes it.
  void note_flapping(const core::model::Allocation& alloc) const;

 private:
  mutable std::map<std::string, io_sim::TrueTime> flapped_at_;  // by allocation ID
  std::optional<std::pair<NodeId, core::raft::Term>> leader() const;
  bool is_calm_since(NodeId host, TrueTime since) const;
  TrueTime updated_at(const core::model::Allocation& alloc) const;

  const Cluster& cluster_;
  const FaultTimes& faults_;
  const std::size_t region_;
  const core::Duration silence_;
  const bool has_deadlines_;
  std::optional<std::pair<NodeId, core::raft::Term>> leader_;
  TrueTime leads_since_;
  // When an in-place update was first seen, by allocation ID and job version.
  mutable std::map<std::pair<std::string, std::uint64_t>, TrueTime> updates_;
};

}  // namespace simulator::checkers
