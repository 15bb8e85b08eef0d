// The visitor of `nomad-sim try` and of rehearsals, whose jobs have no caller. It follows the servers' list of a
// group's serving instances without delay, as DNS nearly does. It only reads, so a run is the same without it.
#pragma once

#include <functional>
#include <string>

#include "core/state/state.hpp"

namespace simulator {

/// Whether the group has a service that the servers list. Consul has lists and timers of its own.
bool has_listed_service(const core::model::TaskGroup& group);

/// The share of the visitor's requests that fail now, from 0 to 1. `answers` tells the truth about an instance.
double failing_share(const core::state::State& state, const std::string& namespace_, const std::string& job_id,
                     const std::string& group, const std::function<bool(const core::model::Allocation&)>& answers);

}  // namespace simulator
