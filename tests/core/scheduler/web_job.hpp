// A fixture for one job "web" over time: its versions, what its clients report, and the evaluations that wait.
#pragma once

#include <string>
#include <vector>

#include "tests/core/scheduler/world.hpp"

namespace tests {

struct WebJob {
  using Alloc = state::Ref<model::Allocation>;
  World world;

  /// A service that is rescheduled after 30 s, for ever. A new `release` is a destructive update.
  static model::Job service(std::int32_t count, const std::string& release, std::int32_t max_parallel = 1,
                            std::int32_t canaries = 0);
  /// A batch job that is rescheduled once, after 30 s.
  static model::Job batch(std::int32_t count);
  static std::string release_of(const model::Allocation& alloc);

  model::Evaluation evaluate();
  /// Runs the delayed evaluations as their times come.
  void pass_time(core::Duration time);
  /// Submits the job, and lets all become healthy until the deployment is over. Canaries are promoted.
  void deploy(const model::Job& job);

  void report_health(const std::string& alloc_id, bool healthy);
  /// Of all that have no health yet and whose node is ready.
  void report_all_healthy();
  /// Its client has killed it, as it was told to.
  void report_killed(const std::string& alloc_id);
  /// Its task fails, and an evaluation follows.
  void crash(const std::string& alloc_id);
  /// The node's status changes, and an evaluation follows.
  void set_node(const std::string& node_id, model::NodeStatus status);
  void wish(const std::string& alloc_id, const model::DesiredTransition& transition);
  /// A drain of its node with this much time left wants it to move, and an evaluation follows.
  void drain(const Alloc& alloc, core::Duration time_left);
  void set_deployment(model::DeploymentStatus status);
  void promote();

  model::Deployment deployment() const { return *world.state.latest_deployment("default", "web"); }
  /// The live allocations of a release, by index.
  std::vector<Alloc> of_release(const std::string& release) const;
  /// All live allocations as "INDEX:RELEASE", in order: "0:a 0:b 1:a".
  std::string live() const;
  model::JobStatus job_status() const { return world.state.job("default", "web")->status; }
};

}  // namespace tests
