// The instances that DNS names although the servers cannot reach them. A node that is down may only be cut off from the
// servers, so its instance is a better answer than "no such name".
//
// This is derived from the state alone, so a new leader, a restored snapshot and a restarted client all agree.
#pragma once

#include <vector>

#include "core/state/state.hpp"
#include "core/state/watch.hpp"

namespace core::api {

/// Whether the instance served when its node last reported, may still run, is still wanted, and has not been replaced.
/// Ask this only for an allocation that does not list its services, or whose node is unreachable.
bool is_last_known(const state::State& state, const model::Allocation& alloc, const model::ServiceInstance& instance);

/// Adds the rows that decide is_last_known() to `rows`, for a blocking query. Returns the index of their last change.
std::uint64_t watch_last_known(const state::State& state, const model::Allocation& alloc,
                               std::vector<state::Touched>& rows);

}  // namespace core::api
