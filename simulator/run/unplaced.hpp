// Reads the committed commands to find task groups that were registered but never placed.
//
// A group is reported if some version of its job needed an allocation of it, none was ever placed, and either a
// placement failed or the job still needs one at the end. This excludes groups with a count of 0, periodic and
// parameterized parent jobs, and jobs that were stopped, scaled to 0 or removed by a restore before any placement
// failed.
//
// Jobs created in bulk form a family, which counts as placed if any member is placed. The jobs that match an ID pattern
// such as `id: "w*"` are a family, and so are the children of a periodic or parameterized job.
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/cluster/placements.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::checkers {

class UnplacedJobs {
 public:
  UnplacedJobs(const Cluster& cluster, const Scenario& scenario);

  /// Call for each committed command. `commit.command` must not be null.
  void committed(const Commit& commit);

  struct Judged {
    Placements placements;
    /// One message for each job that has `unplaced: true` in the scenario but was placed.
    std::vector<std::string> failed_expectations;
  };
  /// Returns the placed and unplaced groups. Call after the run has ended, when every region has a leader.
  Judged judge() const;
  /// Whether the run is unproven so far, but a running client that is not yet ready may add the missing capacity.
  bool awaits_clients() const;

 private:
  struct Name {
    std::size_t region = 0;
    std::string namespace_;
    std::string id;
    friend auto operator<=>(const Name&, const Name&) = default;
  };
  struct Group {
    bool placed = false;
    bool removed = false;  // the job's latest version has no group of this name
    std::string failure;   // reason from the last evaluation that failed to place the group
  };
  struct Job {
    std::string family;                   // the job's own ID if it is not in a family
    std::map<std::string, Group> groups;  // groups that ever needed an allocation
    std::string last_evaluation;          // outcome of the last finished evaluation; empty if there is none
    /// For a system job, the state at its last evaluation. System evaluations record no failure for nodes that
    /// constraints exclude.
    std::optional<core::state::State> evaluated_on;
  };

  void registered(std::size_t region, const core::model::Job& job);
  void evaluated(const Name& name, const core::model::Evaluation& eval, const core::state::State& state);
  std::string family_of(const core::model::Job& job) const;
  /// Maps each group to the reason it was never placed, or to an empty string if it was placed. Omits the groups that
  /// the rules at the top of this file exclude.
  std::map<std::string, std::string> outcome_of(const Name& name, const Job& job) const;
  bool names(const JobAtTheEnd& expectation, const Name& name, const Job& job) const;

  const Cluster& cluster_;
  const Scenario& scenario_;
  std::vector<std::string> patterns_;  // the scenario's IDs that end in "*"
  std::map<Name, Job> jobs_;
};

}  // namespace simulator::checkers
