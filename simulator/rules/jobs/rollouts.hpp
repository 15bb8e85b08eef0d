// Computes a deployment's progress from its allocations, independently of its own counters.
#pragma once

#include <cstdint>
#include <string>

#include "simulator/rules/jobs/rows.hpp"

namespace simulator::promises {

/// Whether the deployment's job was purged, stopped or changed to another version.
bool is_superseded(const State& state, const model::Deployment& deployment);
Allocs allocs_in(const State& state, const model::Deployment& deployment, const std::string& group);
std::int64_t healthy_canaries(const State& state, const model::Deployment& deployment, const std::string& group);

/// Returns true if the group's canaries are healthy. For a group without canaries, returns true if all its desired
/// allocations are healthy.
bool is_complete(const State& state, const model::Deployment& deployment, const std::string& group);
/// Whether every group that is not part of the deployment has all its allocations.
bool is_whole_job(const State& state, const model::Deployment& deployment);
/// Whether no canary awaits promotion, and every allocation that can be updated is up to date and healthy.
bool may_succeed(const State& state, const model::Deployment& deployment);
/// Whether a system job's deployment has no nodes left to wait for.
bool has_lost_its_nodes(const State& state, const model::Deployment& deployment);

/// Whether every check of the group counts for its deployments.
bool updates_heed_checks(const model::TaskGroup& group);

}  // namespace simulator::promises
