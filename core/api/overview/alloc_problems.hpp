// Judges one allocation that its job still wants.
#pragma once

#include <optional>

#include "core/api/overview/cluster_facts.hpp"
#include "core/api/overview/problem.hpp"
#include "core/model/serving.hpp"

namespace core::api {

class AllocJudge {
 public:
  /// `deployment` is the job's latest one, or null.
  AllocJudge(const Call& call, ClusterFacts& cluster, const model::Deployment* deployment)
      : call_(call), cluster_(cluster), deployment_(deployment) {}

  /// Returns the problem for which the allocation counts as failing.
  std::optional<Problem> failure(const model::Allocation& alloc, model::Serving serving) const;
  /// For an allocation that does not fail: returns a warning if it starts slowly, or if it has failed recently.
  std::optional<Problem> warning(const model::Allocation& alloc, model::Serving serving) const;
  /// Returns the problem of an allocation that was lost with its node.
  Problem unreachable(const model::Allocation& alloc) const;

 private:
  Problem task_problem(const model::Allocation& alloc, TaskCause cause) const;
  const model::Allocation* failed_predecessor(const model::Allocation& alloc) const;
  std::optional<Problem> deployment_problem(const model::Allocation& alloc, model::Serving serving) const;
  std::optional<Problem> recent_failures(const model::Allocation& alloc) const;
  std::optional<Problem> slow_start(const model::Allocation& alloc) const;

  const Call& call_;
  ClusterFacts& cluster_;
  const model::Deployment* deployment_;
};

/// Explains why a deployment did not accept the allocation, if no task has failed.
TaskCause unhealthy_cause(const model::Allocation& alloc);

/// For an allocation of a failed deployment that got no health status, for example because a drain stopped it first:
/// returns its checks as the cause, if its tasks ran long enough to be healthy.
std::optional<TaskCause> undecided_cause(const model::Allocation& alloc, const model::Deployment& deployment);

}  // namespace core::api
