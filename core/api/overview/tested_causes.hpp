// Tests the possible explanations of a symptom against the state. A problem gains only what has proved true, and only
// what the caller may know. Otherwise it keeps saying what was seen, without advice.
#pragma once

#include <optional>
#include <vector>

#include "core/api/overview/cluster_facts.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// For a problem that names an allocation: looks at the variable, the ports and the services that its tasks need.
void test_task_cause(const Call& call, Problem& problem);
/// Adds what has proved true of each service in the task's templates, environment and arguments.
void test_needed_services(const Call& call, const model::Allocation& alloc, const model::TaskGroup& group,
                          const model::Task& task, Problem& problem);
/// Adds the likely mistakes in the task's own block.
void test_task_spec(const Call& call, const model::TaskGroup& group, const model::Task& task, Problem& problem);
/// Adds a sentence to the cause. Advice that is not empty replaces the more general one.
void add_finding(Problem& problem, const std::string& sentence, std::string advice);
/// For a group that cannot be placed because of a volume: finds what is wrong with it, or who holds it.
void test_volumes(const Call& call, ClusterFacts& cluster, const model::Job& job, const model::TaskGroup& group,
                  Problem& problem);
/// A dynamic host volume that a node offers, and of which the state has no record, as after the servers have lost
/// theirs.
struct UnknownHostVolume {
  state::Ref<model::Node> node;
  const model::HostVolume* volume;
};
/// Returns none if the caller may not read nodes.
std::vector<UnknownHostVolume> unknown_host_volumes(const Call& call);
/// Returns a warning if the group has a Consul service and no client has Consul.
std::optional<Problem> unregistered_service(ClusterFacts& cluster, const model::Job& job,
                                            const model::TaskGroup& group);

}  // namespace core::api
