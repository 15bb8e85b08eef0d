// Decides which sticky host volumes an instance of a service or batch group may use. An instance is an allocation name.
//
// Invariants:
// - An instance with a claim gets the claimed volume and no other.
// - An instance without a claim gets no volume that another instance of its group claims or uses, unless the request
//   is for a shared volume: read-only or `single-node-multi-writer`. Finished batch work does not count.
// - A placement that leaves the instance's data behind, or finds another's data, has a warning.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/model/volume_use.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

bool has_sticky_volumes(const model::TaskGroup& group);
bool has_per_alloc_volumes(const model::TaskGroup& group);
bool has_sticky_disk(const model::TaskGroup& group);

/// Warns of service groups with more instances than volumes. Those without one wait for good.
void warn_of_missing_sticky_volumes(const state::State& state, const model::Job& job, std::vector<std::string>& out);

/// Whether the placements claim sticky volumes for instances. `job` is the job of those that name none.
bool claims_by_instance(const model::Job* job, const std::vector<model::Allocation>& placements);
/// Whether a claim names no instance, so that only this allocation tells who owns the volume.
bool identifies_claim(const state::State& state, const model::Allocation& alloc);

class StickyVolumes {
 public:
  /// `snapshot` must outlive this object.
  StickyVolumes(const state::State& snapshot, std::string_view namespace_, std::string_view job_id);

  /// Selects the instance for the calls below.
  void begin(const model::TaskGroup& group, std::string_view alloc_name);
  /// Whether the instance has a claim, and can therefore run only on home().
  bool is_bound() const;
  /// The ID of the node that has the instance's data, or an empty string.
  std::string_view home() const;
  /// Whether an unclaimed volume has the data of another instance of the group.
  bool has_abandoned_data() const;
  /// While set, allows() also refuses the volumes that has_abandoned_data() refers to.
  void avoid_abandoned_data(bool avoids) { avoids_ = avoids; }
  bool allows(const model::DynamicHostVolume& volume) const;
  /// Says which volumes the instance waits for, after its placement has failed.
  std::vector<std::string> waits() const;
  /// Returns the warnings for placing the instance on this node. Call it before place(). `previous` may be null.
  std::vector<std::string> warnings(const model::Node& node, const model::Allocation* previous) const;

  /// Records the claims that a placement of the plan will make.
  void place(const std::string& node_id, const model::TaskGroup& group, std::string_view alloc_name);

 private:
  using Volume = state::Ref<model::DynamicHostVolume>;
  /// One group's use of the volumes with one name.
  struct Ownership {
    std::map<std::string, Volume> claimed;  // by instance
    /// By instance without a claim: the volume that it used last, or null if that was deleted.
    std::map<std::string, Volume> earlier;
    std::map<std::string, std::set<std::string>> owners;  // by volume ID: the instances that claim or use it
    std::map<std::string, std::string> abandoned;         // by volume ID: the instance that left data on it
    std::map<std::string, Volume> unassigned;             // by volume ID: claimed for an unknown instance
    bool is_ambiguous = false;                            // the group has several claims
    bool has_searched_volumes = false;
  };
  struct Wanted {
    std::string name;
    bool is_shared = false;
    const Ownership* ownership = nullptr;
    Volume claimed{};
  };
  using Claims = std::vector<state::Ref<model::HostVolumeClaim>>;

  Ownership& ownership_of(const std::string& group, const std::string& name);
  void read_claims(const Claims& claims, Ownership& out) const;
  void read_allocations(const std::string& group, const std::string& name, const Claims& claims, Ownership& out) const;
  void search_volumes(const std::string& group, const std::string& name, Ownership& out) const;
  Volume volume_used_by(const model::Allocation& alloc, const std::string& name) const;
  bool must_take_unassigned(const Wanted& wanted) const;
  std::string place_of(const model::DynamicHostVolume& volume) const;

  const state::State* snapshot_;
  std::string job_namespace_;
  std::string job_id_;
  bool is_per_node_ = false;  // a system allocation stays on its node, so it needs no claim
  std::map<std::pair<std::string, std::string>, Ownership> ownerships_;  // by group and volume name
  std::string instance_;
  std::vector<Wanted> wanted_;
  bool avoids_ = false;
};

}  // namespace core::scheduler
