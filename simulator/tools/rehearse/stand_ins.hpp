// Stand-ins: simplified copies of real jobs and nodes for the simulated cluster.
//
// A stand-in keeps every field that affects scheduling, deployments, drains and restarts. It omits what a task needs
// only at run time (configuration, environment, templates, artifacts, secrets, services), because that may be secret
// and depends on systems that are not simulated. Every task becomes a `raw_exec` task on the host network. Its real
// driver and network mode become constraints, which a stand-in node meets if and only if the real node supports them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/tools/rehearse/capture.hpp"

namespace simulator::rehearse {

/// A task with this variable in its environment exits with an error soon after each start.
inline constexpr const char* failing_variable = "REHEARSAL_FAILS";

/// Identifies a task group by namespace, job ID and group name.
using GroupKey = std::tuple<std::string, std::string, std::string>;

class JobStandIns {
 public:
  /// Returns the stand-in for a job. With `fails`, its tasks exit with an error. An update between two stand-ins is
  /// destructive if and only if the real update is destructive or one of the stand-ins has `fails` set.
  JobRef of(const JobRef& real, bool fails = false);
  /// Gives the group's stand-ins a check, so that the simulated servers learn which instances fail it. The check needs
  /// a port of the group. Call this before of().
  void add_check(const GroupKey& group) { checked_.insert(group); }
  bool is_checked(const GroupKey& group) const { return checked_.contains(group); }
  /// Maps each group that uses a feature which stand-ins ignore to that feature's name, such as "CSI volumes".
  const std::map<GroupKey, std::string>& incomplete() const { return incomplete_; }

 private:
  std::size_t revision_of(const JobRef& real, const model::TaskGroup& group);

  std::map<JobRef, JobRef> made_;  // Cached stand-ins. The keys are pointers, so iterating would be nondeterministic.
  std::map<GroupKey, std::vector<JobRef>> revisions_;  // one real job for each set of tasks that the group has had
  std::map<GroupKey, std::string> incomplete_;
  std::set<GroupKey> checked_;
};

model::Node stand_in_of(model::Node real);

/// Explains why the scheduler could not place a stand-in, in terms of the real job: "memory exhausted on 3 nodes".
std::string reason_of(const model::AllocMetric& failure);

}  // namespace simulator::rehearse
