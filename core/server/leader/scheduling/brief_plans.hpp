// Recognises evaluations whose planning is brief work (world::Compute::is_brief).
#pragma once

#include "core/model/evaluation.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// Whether the job is small, and so are the cluster and the job's past. It reads a bounded number of rows.
bool is_brief_to_plan(const state::State& state, const model::Evaluation& eval);

}  // namespace core::server
