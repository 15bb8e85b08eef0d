// Reads the committed commands to find task groups that were registered but never placed, or whose main tasks never
// ran.
//
// A group is reported if some version of its job needed an allocation of it, none was ever placed, and either a
// placement failed or the job still needs one at the end. This excludes groups with a count of 0, and jobs that were
// stopped, scaled to 0 or removed by a restore before any placement failed.
//
// Also reported are a placed group whose main tasks never started, under the same conditions; a periodic or
// parameterized job without children; and a system job that ends badly, because COUNT does not judge those.
//
// Jobs created in bulk form a family, which counts as placed if any member is placed. The jobs that match an ID pattern
// such as `id: "w*"` are a family, and so are the children of a periodic or parameterized job.
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/cluster/placements.hpp"
#include "simulator/run/hindrance.hpp"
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
  /// Whether the run is unproven so far, but tasks that are waiting or a periodic launch may change that.
  bool awaits_tasks() const;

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
    Hindrance failure;     // reason from the last evaluation that failed to place the group
    bool started = false;  // all main tasks of some allocation have started
    Hindrance trouble;     // what a client last reported against that
  };
  struct Job {
    std::string family;                   // the job's own ID if it is not in a family
    std::map<std::string, Group> groups;  // groups that ever needed an allocation
    std::string last_evaluation;          // outcome of the last finished evaluation; empty if there is none
    /// For a system job, the state at its last evaluation. System evaluations record no failure for nodes that
    /// constraints exclude.
    std::optional<core::state::State> evaluated_on;
  };

  struct Parent {
    std::string family;
    core::model::Job job;
  };
  /// Why a group proves nothing. `what` is empty if it does.
  struct Outcome {
    std::string what;  // "was never placed"
    Hindrance why;
    bool may_change = false;  // by waiting
  };

  void registered(std::size_t region, const core::model::Job& job);
  void evaluated(const Name& name, const core::model::Evaluation& eval, const core::state::State& state);
  void reported(std::size_t region, const core::state::Ref<core::model::Allocation>& alloc);
  std::string family_of(const core::model::Job& job) const;
  core::state::State state_of(std::size_t region) const;
  /// Omits the groups that the rules at the top of this file exclude.
  std::map<std::string, Outcome> outcome_of(const Name& name, const Job& job) const;
  Outcome outcome_of_placed(const core::state::State& now, const Name& name, const std::string& group_name,
                            const Group& group) const;
  Outcome outcome_of(const Name& name, const Parent& parent) const;
  bool names(const JobAtTheEnd& expectation, const Name& name, const std::string& family) const;
  bool is_expected(const Name& name, const std::string& family, const Outcome& outcome) const;
  std::string advice_for(const Name& name, const Symptoms& symptoms) const;
  /// Without `advises`, the texts do not name scenario keys, which takes time.
  Judged judge(bool advises) const;

  const Cluster& cluster_;
  const Scenario& scenario_;
  std::vector<std::string> patterns_;  // the scenario's IDs that end in "*"
  std::map<Name, Job> jobs_;
  std::map<Name, Parent> parents_;  // periodic and parameterized jobs
  std::set<Name> launched_;         // the parents that have had a child
  std::size_t unstarted_ = 0;       // groups that were placed and have not started
};

}  // namespace simulator::checkers
