// Decides whether a blocked evaluation has work to do, without the scheduler.
#pragma once

#include "core/base/time.hpp"
#include "core/model/evaluation.hpp"
#include "core/state/state.hpp"

namespace simulator::checkers {

/// Whether the evaluation's job certainly lacks an allocation that certainly fits on some node.
bool would_be_placed(const core::state::State& state, const core::model::Evaluation& eval, core::WallTime now);

}  // namespace simulator::checkers
