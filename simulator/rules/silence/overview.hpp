// The leader's answer to GET /v1/overview, as an operator with all rights gets it. Reading it is no event, so it does
// not change the run.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

using JobName = std::pair<std::string, std::string>;  // namespace and ID

class ShownProblems {
 public:
  /// One kind of problem of one job or machine, or of neither.
  struct Entry {
    std::string kind;
    JobName job;          // as it is listed: the parent stands for its children
    std::string machine;  // empty for a job's problem
    std::string cause;
  };

  /// The agent must be a server that is up.
  ShownProblems(const Cluster& cluster, NodeId leader);

  const std::vector<Entry>& entries() const { return entries_; }
  /// False if the answer is an error, or lacks some problems of machines because there are too many.
  bool is_complete() const { return is_complete_; }
  bool names_job(const JobName& job) const { return jobs_.contains(job); }
  bool names_machine(const std::string& name) const { return machines_.contains(name); }
  bool has_kind(std::string_view kind) const;
  /// Continues the sentence "the overview shows ...".
  std::string text() const;

 private:
  std::vector<Entry> entries_;
  std::set<JobName> jobs_;
  std::set<std::string> machines_;
  bool is_complete_ = false;
};

}  // namespace simulator::checkers
