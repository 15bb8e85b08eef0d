// Classifies the allocations of a system or sysbatch job by group, node and required action. Allocations that must stop
// regardless of a deployment are stopped here; system.cpp handles the rest.
//
// A sysbatch group is done on a node once an allocation of the job's current version has ended there, whether or not it
// succeeded.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "core/scheduler/pass.hpp"

namespace core::scheduler {

struct SystemGroup {
  using Allocs = std::vector<const model::Allocation*>;
  /// A node that can run the group but has no live allocation of that group.
  struct Vacancy {
    SlotIndex slot = no_slot;
    const model::Allocation* previous = nullptr;  // the node's last allocation, which may still be stopping
  };

  // Allocations of the job's current version.
  Allocs current;      // live, on connected nodes
  Allocs unreachable;  // live, on nodes that are down or disconnected
  Allocs ended;
  Allocs postponed;  // the subset of `ended` that ended on the client and that this evaluation must not replace

  // Allocations of older versions, on eligible nodes.
  Allocs in_place;
  Allocs outdated;   // to be replaced on the same node
  Allocs misplaced;  // the current version cannot run on their node

  Allocs returned;  // reconnected allocations of any version
  std::vector<Vacancy> vacancies;
  bool has_feasible_node = false;

  bool has_run() const { return !current.empty() || !unreachable.empty() || !ended.empty(); }
};

/// Returns an entry for each group with a non-zero count, keyed by name. The pointers refer to the snapshot.
std::map<std::string_view, SystemGroup> survey_system_job(Pass& pass, const state::State& snapshot,
                                                          const model::Evaluation& eval, const model::Job& job,
                                                          WallTime now);

}  // namespace core::scheduler
