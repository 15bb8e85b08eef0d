// What each group of a system or sysbatch job has on each node, sorted by what is to be done about it. Allocations that
// must stop whatever a deployment says are stopped here; system.cpp decides about the rest.
//
// A sysbatch group is done on a node once an allocation of the job's current version has ended there, however it ended.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "core/scheduler/pass.hpp"

namespace core::scheduler {

struct SystemGroup {
  using Allocs = std::vector<const model::Allocation*>;
  /// A node that can run the group and has no allocation of it.
  struct Vacancy {
    SlotIndex slot = no_slot;
    const model::Allocation* previous = nullptr;  // the last one there, which may still be stopping
  };

  // Of the job's current version.
  Allocs current;      // live, on nodes that are in touch
  Allocs unreachable;  // live, on nodes that are down or disconnected
  Allocs ended;
  Allocs postponed;  // those of `ended` that failed, and that this evaluation must not replace

  // Of older versions, on nodes that take new allocations.
  Allocs in_place;
  Allocs outdated;   // to be replaced on the same node
  Allocs misplaced;  // the current version cannot run on their node

  Allocs returned;  // of any version: they were away with their node, and are back
  std::vector<Vacancy> vacancies;
  bool has_feasible_node = false;

  bool has_run() const { return !current.empty() || !unreachable.empty() || !ended.empty(); }
};

/// By name, for each group whose count is not zero. Pointers reach into the snapshot.
std::map<std::string_view, SystemGroup> survey_system_job(Pass& pass, const state::State& snapshot,
                                                          const model::Evaluation& eval, const model::Job& job,
                                                          WallTime now);

}  // namespace core::scheduler
