// Stand-ins: simplified copies of real jobs and nodes for the simulated cluster.
//
// A stand-in keeps every field that affects scheduling, deployments, drains and restarts (fields.hpp). It omits what a
// task needs only at run time, because that may be secret and depends on systems that are not simulated. Every task
// becomes a `raw_exec` task on the host network. Its real driver and network mode become constraints, which a stand-in
// node meets if and only if the real node supports them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/capture.hpp"
#include "simulator/tools/rehearse/dependencies.hpp"

namespace simulator::rehearse {

/// A task with this variable in its environment exits with an error soon after each start.
inline constexpr const char* failing_variable = "REHEARSAL_FAILS";

/// What the doubts need to know of a real group, and its stand-in does not show. It covers all noted versions.
struct GroupTraits {
  std::vector<std::string> ignored_features;  // such as "CSI volumes"
  bool has_checks = false;
  bool updates_wait_for_checks = true;
  bool drains_wait_for_checks = true;
  bool pulls_images = false;
  std::optional<Duration> start_limit;  // an instance that takes longer to start would fail its deployment
  Duration restart_splay{};             // the longest of its restarting templates
  bool serves_unchecked = false;
  std::set<std::string> attributes{};  // that are "true" on the nodes which allow its tasks
  /// What its tasks need and the cluster does not show, such as a secret. Only a submitted version has the new ones.
  std::set<std::string> needs{};
  std::set<std::string> new_needs{};
  std::set<std::string> listings{};  // what templates can read about each of its services
  bool changes_listings = false;
  bool has_listed_service = false;  // of the provider `nomad`
};

/// Whether an allocation's health in a deployment tells that all its checks pass.
bool health_includes_checks(const model::TaskGroup& group);
bool has_checks(const model::TaskGroup& group);

class JobStandIns {
 public:
  /// Returns the stand-in for a job. With `fails`, its tasks exit with an error. An update between two stand-ins is
  /// destructive if and only if the real update is destructive or one of the stand-ins has `fails` set.
  JobRef of(const JobRef& real, bool fails = false);
  /// The two halves of of(). Note all jobs that run before copying any, because a stand-in has only the services that
  /// a noted job watches.
  void note(const model::Job& real);
  JobRef copy_of(const JobRef& real, bool fails = false);
  /// Returns the job that a result of of() stands for.
  const model::Job& real_of(const JobRef& stand_in) const;
  /// Whether stand-in templates read variables. They need to only if the story writes one. Call this before of().
  void set_reads_variables(bool reads) { reads_variables_ = reads; }
  void add_ignored_feature(const GroupKey& group, const std::string& feature);
  /// Gives the group's stand-ins a check, so that the simulated servers learn which instances fail it. The check needs
  /// a port of the group. Call this before of().
  void add_check(const GroupKey& group) { checked_.insert(group); }
  bool is_checked(const GroupKey& group) const { return checked_.contains(group); }
  /// Maps each group that uses a feature which stand-ins ignore to that feature's name, such as "CSI volumes".
  const std::map<GroupKey, std::string>& incomplete() const { return incomplete_; }
  const GroupTraits& traits_of(const GroupKey& group) const;
  const Dependencies& dependencies() const { return dependencies_; }

 private:
  std::size_t revision_of(const JobRef& real, const model::TaskGroup& group);

  std::map<JobRef, JobRef> made_;  // Cached stand-ins. The keys are pointers, so iterating would be nondeterministic.
  std::map<GroupKey, std::vector<JobRef>> revisions_;  // one real job for each set of tasks that the group has had
  std::map<GroupKey, std::string> incomplete_;
  std::set<GroupKey> checked_;
  std::map<GroupKey, GroupTraits> traits_;
  Dependencies dependencies_;
  bool reads_variables_ = true;
};

model::Node stand_in_of(model::Node real);

/// Explains why the scheduler could not place a stand-in, in terms of the real job and in the words of the diagnosis.
std::string reason_of(const model::Job* stand_in, const std::string& group, const model::AllocMetric& failure);
/// Without the job, the words are those of `nomad job status`.
std::string reason_of(const model::AllocMetric& failure);

}  // namespace simulator::rehearse
