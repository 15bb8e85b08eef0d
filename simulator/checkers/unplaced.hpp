// Finds the task groups that a run registered and never placed, from the committed commands.
//
// A group counts when some version of its job wanted an allocation of it, none was ever placed, and either the
// scheduler tried and failed, or the job still wants it at the end. So these do not count: a count of 0, periodic and
// parameterized parents, and a job that was stopped, scaled to 0 or lost to a restore before any evaluation failed.
//
// Jobs that are made by the dozen form a family, which is proved by any one member: those of an `id: "w*"`, and the
// children of a periodic or parameterized job.
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulator/checkers/checker.hpp"
#include "simulator/checkers/placements.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::checkers {

class UnplacedJobs {
 public:
  UnplacedJobs(const Cluster& cluster, const Scenario& scenario);

  /// `commit.command` is not null.
  void committed(const Commit& commit);

  struct Judged {
    Placements placements;
    /// A sentence for each `unplaced: true` of the scenario whose job was placed after all.
    std::vector<std::string> failed_expectations;
  };
  /// Call it when the run has ended and every region has a leader.
  Judged judge() const;
  /// The run is unproven so far, but a client that is up is not ready yet, and may bring the room that is missing.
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
    std::string failure;   // of the last evaluation that could not place it
  };
  struct Job {
    std::string family;                   // its own ID, where it belongs to none
    std::map<std::string, Group> groups;  // those that ever wanted an allocation
    std::string last_evaluation;          // how it ended; empty: none has
    /// Of a system job, as of its last evaluation: those record no failure for nodes that constraints exclude.
    std::optional<core::state::State> evaluated_on;
  };

  void registered(std::size_t region, const core::model::Job& job);
  void evaluated(const Name& name, const core::model::Evaluation& eval, const core::state::State& state);
  std::string family_of(const core::model::Job& job) const;
  /// By group: why it was never placed; empty where it was. Groups that do not count are left out.
  std::map<std::string, std::string> outcome_of(const Name& name, const Job& job) const;
  bool names(const JobAtTheEnd& expectation, const Name& name, const Job& job) const;

  const Cluster& cluster_;
  const Scenario& scenario_;
  std::vector<std::string> patterns_;  // the scenario's IDs that end in "*"
  std::map<Name, Job> jobs_;
};

}  // namespace simulator::checkers
