// The copy of a cluster always runs this program. This file knows where HashiCorp's Nomad would act differently,
// and says so in the outcome of each run that a difference touches. docs/operating/rehearse-nomad.md lists them.
#pragma once

#include <set>
#include <string>

#include "core/state/state.hpp"
#include "simulator/tools/rehearse/capture.hpp"
#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/tools/rehearse/stand_ins.hpp"

namespace simulator::rehearse {

struct Plot;
struct Replica;

/// All functions do nothing if the cluster runs this program.
class NomadRules {
 public:
  explicit NomadRules(const Capture& capture);

  /// Whether Nomad would have stopped an allocation that the copy keeps running. Nomad stops a drained allocation
  /// without waiting for room elsewhere.
  bool has_stopped(const model::Allocation& alloc) const;

  /// Adds the differences that touch a run: as doubts if they can make it too optimistic, and otherwise as assumptions.
  /// `outcome` must still contain all groups.
  void add_differences(const Replica& replica, const Plot& plot, const core::state::State& before,
                       const core::state::State& after, Outcome& outcome) const;

 private:
  std::string version_;
  std::set<GroupKey> needing_servers_;  // groups with a template that reads from the servers
  std::set<GroupKey> with_unread_checks_;
};

/// Returns a canonical job with the constraints that Nomad's servers imply. Adds a doubt to `capture` if they would
/// refuse the job or ignore a part of it.
JobRef as_submitted_to_nomad(const JobRef& submitted, Capture& capture);

}  // namespace simulator::rehearse
