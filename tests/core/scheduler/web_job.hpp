// A fixture for the job "web": its versions, client updates and delayed evaluations.
#pragma once

#include <string>
#include <vector>

#include "tests/core/scheduler/world.hpp"

namespace tests {

struct WebJob {
  using Alloc = state::Ref<model::Allocation>;
  World world;

  /// Returns a service job with unlimited rescheduling and a 30 s delay. Changing `release` causes a destructive
  /// update.
  static model::Job service(std::int32_t count, const std::string& release, std::int32_t max_parallel = 1,
                            std::int32_t canaries = 0);
  /// A batch job that is rescheduled once, after 30 s.
  static model::Job batch(std::int32_t count);
  static std::string release_of(const model::Allocation& alloc);

  model::Evaluation evaluate();
  /// Advances time and runs delayed evaluations when they are due.
  void pass_time(core::Duration time);
  /// Submits the job, promotes canaries, and marks allocations healthy until the deployment completes.
  void deploy(const model::Job& job);

  void report_health(const std::string& alloc_id, bool healthy);
  /// Marks allocations as healthy if they are on a ready node and have not reported their health yet.
  void report_all_healthy();
  /// Reports that the client has stopped the allocation as requested.
  void report_killed(const std::string& alloc_id);
  /// Fails the allocation's task and runs an evaluation.
  void crash(const std::string& alloc_id);
  /// Changes the node's status and runs an evaluation.
  void set_node(const std::string& node_id, model::NodeStatus status);
  void wish(const std::string& alloc_id, const model::DesiredTransition& transition);
  /// Marks the allocation for migration by a drain with `time_left` until its deadline, and runs an evaluation.
  void drain(const Alloc& alloc, core::Duration time_left);
  void set_deployment(model::DeploymentStatus status);
  void promote();

  model::Deployment deployment() const { return *world.state.latest_deployment("default", "web"); }
  /// Returns the live allocations of a release, sorted by allocation index.
  std::vector<Alloc> of_release(const std::string& release) const;
  /// Returns all live allocations as sorted "INDEX:RELEASE" pairs, such as "0:a 0:b 1:a".
  std::string live() const;
  model::JobStatus job_status() const { return world.state.job("default", "web")->status; }
};

}  // namespace tests
