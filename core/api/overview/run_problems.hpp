// The problems of batch runs that no failed task shows: a timeout, a run that blocks later ones, and a failed run that
// has been garbage collected.
#pragma once

#include <optional>

#include "core/api/call.hpp"
#include "core/api/overview/problem.hpp"
#include "core/model/history.hpp"

namespace core::api {

bool has_time_limit(const model::Job& job);
/// For a complete allocation: returns a problem if its time limit ended it.
std::optional<Problem> timeout_problem(const model::Allocation& alloc);
/// For a child that has not ended: returns a warning if its periodic parent has skipped a launch for it.
std::optional<Problem> overdue_run(const Call& call, const model::Job& parent, const model::Job& child);
/// Returns the finished run that was launched last, or null if none is recorded.
const model::JobRun* last_recorded_run(const Call& call, const model::Job& parent);
Problem failed_run_problem(const model::Job& parent, const model::JobRun& run);

}  // namespace core::api
