// How far a deployment is, counted from its allocations and not from its own figures.
#pragma once

#include <cstdint>
#include <string>

#include "simulator/promises/rows.hpp"

namespace simulator::promises {

/// Its job is purged, stopped, or has another version.
bool is_superseded(const State& state, const model::Deployment& deployment);
Allocs allocs_in(const State& state, const model::Deployment& deployment, const std::string& group);
std::int64_t healthy_canaries(const State& state, const model::Deployment& deployment, const std::string& group);

/// Nothing of the group is left to wait for: its canaries are healthy, or without canaries all that it wants.
bool is_complete(const State& state, const model::Deployment& deployment, const std::string& group);
/// No group outside the deployment lacks an allocation.
bool is_whole_job(const State& state, const model::Deployment& deployment);
/// No canary waits for its promotion, and no allocation that could have is without the version or its health.
bool may_succeed(const State& state, const model::Deployment& deployment);
/// Of a system job: no node is left that it could wait for.
bool has_lost_its_nodes(const State& state, const model::Deployment& deployment);

}  // namespace simulator::promises
