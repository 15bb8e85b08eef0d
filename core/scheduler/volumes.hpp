// Checks whether a node can provide an allocation's volumes. Unlike the checks in feasibility.hpp, the result depends
// on the allocation's name (`per_alloc`) and on the plan's placements and stops so far.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>
#include "core/model/volume_use.hpp"
#include "core/scheduler/sticky_volumes.hpp"
#include "core/state/csi_plugins.hpp"

namespace core::scheduler {

class VolumePlan {
 public:
  using Stopped = std::set<std::string, std::less<>>;  // IDs of the allocations that the plan stops

  VolumePlan(const state::State& snapshot, std::string_view namespace_, std::string_view job_id)
      : snapshot_(&snapshot), job_namespace_(namespace_), job_id_(job_id), sticky_(snapshot, namespace_, job_id) {}

  /// Selects the allocation for the following refuses() calls.
  void begin(const model::TaskGroup& group, std::string_view alloc_name, const Stopped& stopped);
  /// Returns why the node is infeasible, or an empty string if it is feasible.
  std::string refuses(const model::Node& node, const Stopped& stopped);
  /// Records that the plan places or keeps an allocation on the node. `group` must outlive this object.
  void place(const std::string& node_id, const model::TaskGroup& group, std::string_view alloc_name);
  /// Whether the node runs the plugins for the group's CSI volumes. System jobs skip nodes that lack these plugins.
  bool has_plugins(const model::TaskGroup& group, const model::Node& node) const;
  StickyVolumes& sticky() { return sticky_; }

 private:
  /// The volumes used by an existing or planned allocation on a node.
  struct User {
    std::string_view namespace_;
    model::VolumeUses host;
    model::VolumeUses csi;
  };
  std::vector<User> users_on(const std::string& node_id, const Stopped& stopped) const;
  bool is_own(const model::Allocation& alloc) const {
    return alloc.namespace_ == job_namespace_ && alloc.job_id == job_id_;
  }
  bool has_host_volume(const model::Node& node, const std::string& name, const model::VolumeRequest& request) const;
  std::string refuses_claim(const model::CsiVolume& volume, const model::VolumeRequest& request);
  std::string refuses_attachment(const model::Node& node, const model::CsiVolume& volume,
                                 const std::vector<User>& users) const;

  const state::State* snapshot_;
  std::string job_namespace_;
  std::string job_id_;
  User wanted_;
  StickyVolumes sticky_;
  std::map<std::string, std::vector<User>> placed_;                 // by node ID
  std::optional<std::map<std::string, state::CsiPlugin>> plugins_;  // read when first needed
};

}  // namespace core::scheduler
