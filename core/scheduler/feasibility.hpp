// Which nodes can run a group at all, whatever is on them: constraints, drivers, networks, volumes, devices. Remembered
// for each computed class, unless a constraint looks at what is unique to a node, as networks and volumes are
// (server-internals.md §13).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job.hpp"
#include "core/model/node.hpp"
#include "core/scheduler/cluster.hpp"
#include "core/scheduler/constraint.hpp"
#include "core/scheduler/device_requests.hpp"

namespace core::scheduler {

/// Why the nodes of a class are refused; empty when they are not. Nothing: none of them was looked at.
using ClassVerdict = std::optional<std::string_view>;

/// The constraints of the job itself, shared by its groups.
class JobRules {
 public:
  explicit JobRules(const model::Job& job);
  /// The constraint that the node does not meet; empty when it meets all. The view lives as long as this.
  std::string_view refuses(const model::Node& node) const;
  bool escaped() const { return escaped_; }

 private:
  std::vector<CompiledConstraint> constraints_;
  bool escaped_ = false;
};

/// The constraints of a group and its tasks, their drivers and the networks, volumes and devices they need.
class GroupRules {
 public:
  /// `has_consul`: some node that the job may use has one. The group must outlive this object.
  GroupRules(const model::TaskGroup& group, bool has_consul);
  /// What nodes of one computed class have in common, unless `escaped`.
  std::string_view refuses(const model::Node& node) const;
  bool lacks_driver(const model::Node& node) const;
  /// What is each node's own: its class says nothing of its networks, volumes and healthy devices. Devices are checked
  /// last.
  std::string_view misses(const model::Node& node) const;
  const DeviceRequests& devices() const { return devices_; }
  bool escaped() const { return escaped_; }

 private:
  /// A host volume that the group mounts.
  struct HostVolume {
    std::string name;
    bool writes = false;
  };

  void ask_for_volumes(const model::TaskGroup& group);
  bool lacks_network(const model::Node& node) const;
  bool lacks_volume(const model::Node& node) const;

  std::vector<CompiledConstraint> constraints_;
  std::set<std::string> drivers_;
  std::string network_mode_;                                   // empty: no network is asked for
  std::vector<std::pair<Target, std::string>> host_networks_;  // name and what is said when it is missing
  std::vector<HostVolume> host_volumes_;
  DeviceRequests devices_;
  bool escaped_ = false;
};

/// The verdicts of one evaluation.
class Feasibility {
 public:
  Feasibility(const Cluster& cluster, const model::Job& job);

  /// Why the node cannot run the group; empty when it can.
  std::string_view refuses(const model::TaskGroup& group, SlotIndex slot);
  /// Whether an allocation that is on the node may stay. It has its devices, even if they are unhealthy or gone.
  bool may_stay(const model::TaskGroup& group, SlotIndex slot);

  /// For blocked evaluations: by computed class, can any group run there? Classes not looked at are absent.
  std::map<std::string, bool> class_eligibility() const;
  /// Must the evaluation wake on any change of capacity, whatever the class?
  bool escaped() const;

 private:
  struct Group {
    const model::TaskGroup* group;
    GroupRules rules;
    std::vector<ClassVerdict> classes;
    std::set<std::uint32_t> classes_with_devices{};  // those in which a node has the group's devices
  };
  Group& group_of(const model::TaskGroup& group);
  bool has_consul(const model::TaskGroup& group);

  const Cluster* cluster_;
  std::optional<bool> has_consul_;  // once a group has asked
  JobRules job_;
  std::vector<ClassVerdict> job_classes_;
  std::vector<Group> groups_;  // in the order in which they were asked for
};

}  // namespace core::scheduler
