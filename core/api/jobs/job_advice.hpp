// Warnings about a valid job that would surprise its author later: by an open port, a shared name, a release that
// loses requests, or data that is left behind.
#pragma once

#include <string>
#include <vector>

#include "core/state/state.hpp"

namespace core::api {

/// Looks at a bounded sample of the nodes, so the cost does not grow with the cluster.
void advise_on_job(const state::State& state, const model::Job& job, std::vector<std::string>& warnings);

}  // namespace core::api
