// What is not as an operator has asked. The committed state tells what was asked and where each allocation is. The
// hosts and the network tell what is true.
#pragma once

#include <string>
#include <vector>

#include "core/state/state.hpp"
#include "simulator/rules/silence/overview.hpp"

namespace simulator::checkers {

struct Shortfall {
  /// Time that the job file or the manual gives a step, in addition to the minute.
  struct Allowance {
    const char* excuse;  // a string literal
    core::Duration time;
  };

  std::string subject;  // the same at each look: "job web", "machine server-1"
  std::string text{};   // continues the sentence that `subject` begins
  /// A problem of any of these names the shortfall.
  std::vector<JobName> jobs{};
  std::vector<NodeId> machines{};
  /// What has been achieved so far. An entry that no earlier look has had is progress.
  std::vector<std::string> milestones{};
  std::vector<Allowance> allowances{};
  /// The servers need not know of it, or need not call it a problem, while this excuse applies. A string literal.
  const char* waived = nullptr;
};

/// What a look at one region needs.
struct RegionSight {
  const Cluster& cluster;
  const core::state::State& state;
  NodeId leader;
};

/// A job lacks working instances, has one on a draining node, has not finished its deployment, or waits to start.
/// A periodic job is judged by its children.
std::vector<Shortfall> shortfalls_of_jobs(const RegionSight& region);
/// An agent does not run, is cut off, or runs outside the cluster that it is a member of.
std::vector<Shortfall> shortfalls_of_machines(const RegionSight& region);

/// The job, and its parents.
std::vector<JobName> names_of_job(const core::state::State& state, const core::model::Job& job);
/// Adds a machine that a problem may name instead. A restart, or a change of the cuts that isolate it, is a milestone.
void add_machine(const RegionSight& region, NodeId machine, Shortfall& out);

}  // namespace simulator::checkers
