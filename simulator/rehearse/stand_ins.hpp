// Jobs and nodes as the simulated cluster gets them.
//
// A stand-in keeps all that the scheduler, deployments, drains and restarts look at. What a task needs only to run
// (configuration, environment, templates, artifacts, secrets, services) is left out: it may be secret, and it depends
// on systems that are not simulated. Every task becomes one of `raw_exec` on the host's network. Its real driver and
// network mode become constraints, which the stand-in of a node meets exactly if the real node has them.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/rehearse/capture.hpp"

namespace simulator::rehearse {

/// A task with this variable in its environment exits with an error soon after each start.
inline constexpr const char* failing_variable = "REHEARSAL_FAILS";

/// Namespace, job, group.
using GroupKey = std::tuple<std::string, std::string, std::string>;

class JobStandIns {
 public:
  /// An update between two stand-ins is destructive exactly if it is between the real jobs, or if one `fails`.
  JobRef of(const JobRef& real, bool fails = false);
  /// The groups that ask for something which their stand-ins do not, with its name: "CSI volumes".
  const std::map<GroupKey, std::string>& incomplete() const { return incomplete_; }

 private:
  std::size_t revision_of(const JobRef& real, const model::TaskGroup& group);

  std::map<JobRef, JobRef> made_;                      // looked up, never walked
  std::map<GroupKey, std::vector<JobRef>> revisions_;  // one real job for each set of tasks that the group has had
  std::map<GroupKey, std::string> incomplete_;
};

model::Node stand_in_of(model::Node real);

/// Why the scheduler could not place a stand-in, in terms of the real job: "memory exhausted on 3 nodes".
std::string reason_of(const model::AllocMetric& failure);

}  // namespace simulator::rehearse
