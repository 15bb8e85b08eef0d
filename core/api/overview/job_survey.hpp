// Chooses the jobs that a request for the health of all jobs must diagnose. The others are only counted
// (core/state/job_census.hpp).
#pragma once

#include <set>
#include <string>

#include "core/api/call.hpp"
#include "core/api/overview/cluster_facts.hpp"
#include "core/state/job_census.hpp"

namespace core::api {

/// Of the namespaces that the request lists.
class JobSurvey {
 public:
  /// Chooses every job that is not routine.
  JobSurvey(const Call& call, ClusterFacts& cluster);

  /// Also chooses the jobs that were submitted last, and all that have changed since the earliest of them.
  void add_latest(std::size_t count);
  /// Also chooses the first jobs of each namespace in the order of their IDs, until the page cannot show more.
  void add_first(const Page& page);

  /// Visits the chosen jobs in the order of their keys, and returns the tally of all others.
  state::JobCensus::Tally visit(const state::State::Scan<model::Job>& visit) const;

 private:
  void choose(std::string_view key);

  const Call& call_;
  std::set<std::string, std::less<>> keys_;
};

}  // namespace core::api
