// Read-only routes that show what an action would do, by running the scheduler on a copy of the state.
#pragma once

#include "core/api/call.hpp"

namespace core::api {

// jobs_plan.cpp
Outcome jobs_plan(Call& call);
// drain_plan.cpp
Outcome nodes_drain_plan(Call& call);

}  // namespace core::api
