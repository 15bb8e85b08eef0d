// The problem of a group whose allocations cannot be placed.
#pragma once

#include <cstdint>
#include <optional>

#include "core/api/overview/cluster_facts.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// What a group lacks.
struct Shortage {
  std::int64_t queued = 0;
  std::int64_t unplaced = 0;                // its part of JobHealth::unplaced
  bool runs_nowhere = false;                // it belongs to a system job without allocations
  std::uint64_t newest_index = 0;           // at which its newest allocation was placed
  const model::Allocation* lost = nullptr;  // not replaced, and its node is still away
};

/// Returns nullopt if no placement has failed, or if one is still being tried.
std::optional<Problem> unplaced_problem(const Call& call, ClusterFacts& cluster, const model::Job& job,
                                        const model::TaskGroup& group, const Shortage& shortage);

}  // namespace core::api
