// The problems of batch runs that no failed task shows: a timeout, a drain, a run that blocks later ones, and a failed
// run that has been garbage collected.
#pragma once

#include <optional>

#include "core/api/call.hpp"
#include "core/api/overview/problem.hpp"
#include "core/model/history.hpp"

namespace core::api {

bool has_time_limit(const model::Job& job);
/// For a complete allocation: returns a problem if its time limit ended it.
std::optional<Problem> timeout_problem(const model::Allocation& alloc);
/// Whether a drain may have cut off an allocation of the job's current version. It reads no allocation.
bool may_be_cut_off(const Call& call, const model::Job& job);
/// For a stopped allocation: returns a problem if a drain ended it before its work was done.
std::optional<Problem> cut_off_problem(const model::Job& job, const model::Allocation& alloc);
/// Returns the first launch of a periodic job that was due after this child's, if that time has passed.
std::optional<WallTime> launch_due_after(const Call& call, const model::Job& parent, const model::Job& child);
/// For a child that has not ended: returns a warning if its periodic parent has skipped a launch for it.
std::optional<Problem> overdue_run(const Call& call, const model::Job& parent, const model::Job& child);
/// Returns the finished run that was launched last, or null if none is recorded.
const model::JobRun* last_recorded_run(const Call& call, const model::Job& parent);
Problem failed_run_problem(const model::Job& parent, const model::JobRun& run);

}  // namespace core::api
