// Proposes a change against one weak spot. It starts with the least that could help, and grows after each rehearsal
// that still shows harm. It only guesses: remedies.hpp rehearses each guess.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/capacity.hpp"
#include "simulator/tools/rehearse/change.hpp"

namespace simulator::rehearse {

class Proposal {
 public:
  /// All arguments must outlive this object.
  Proposal(const Capture& capture, const Site& site, const std::vector<Expected>& expectations);

  /// Extends the change against the harm in `outcome`, which is the result of the loss with the change so far. Returns
  /// false if nothing is left to try.
  bool grow(const Outcome& outcome);
  const Change& change() const { return change_; }

 private:
  /// What the spare nodes of one kind must hold.
  struct Demand {
    model::Capacity resources;
    std::int64_t nodes = 0;       // for instances that cannot share a node
    double nodes_of_devices = 0;  // how many nodes' devices the instances need
  };
  struct Subject {
    GroupKey key;
    const model::Job& job;
    const model::TaskGroup& group;
  };

  void protect_quorum();
  std::string datacenter_for_server() const;
  void keep_instances(const GroupOutcome& group, const GroupKey& key, std::int32_t least);
  void calm_restarts(const GroupOutcome& group, const GroupKey& key);
  std::int32_t least_of(const GroupOutcome& group, const Outcome& outcome) const;
  void find_room(const Subject& subject, std::int32_t instances, std::map<std::size_t, Demand>& demands);
  const model::Allocation* sample_of(const GroupKey& key) const;
  model::Node spare_for(const Subject& subject, model::Node like) const;
  bool lift_limits(const Subject& subject, const model::Node& spare);
  bool allows_datacenter(const Subject& subject, const std::string& datacenter) const;
  bool has_rule(const Subject& subject, const std::string& operand) const;
  void add_spares(const std::map<std::size_t, Demand>& demands);

  const Capture& capture_;
  const Site& site_;
  const std::vector<Expected>& expectations_;
  Change change_;
  std::optional<std::int64_t> missing_before_spares_;  // set if the last step only added nodes
};

}  // namespace simulator::rehearse
