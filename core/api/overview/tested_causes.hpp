// Tests the possible explanations of a symptom against the state. A problem gains only what has proved true, and only
// what the caller may know. Otherwise it keeps saying what was seen, without advice.
#pragma once

#include <optional>

#include "core/api/overview/cluster_facts.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// For a problem that names an allocation: looks at the variable, the ports and the services that its tasks need.
void test_task_cause(const Call& call, Problem& problem);
/// For a group that cannot be placed because of a volume: finds what is wrong with it, or who holds it.
void test_volumes(const Call& call, ClusterFacts& cluster, const model::Job& job, const model::TaskGroup& group,
                  Problem& problem);
/// Returns a warning if the group has a Consul service and no client has Consul.
std::optional<Problem> unregistered_service(ClusterFacts& cluster, const model::Job& job,
                                            const model::TaskGroup& group);

}  // namespace core::api
