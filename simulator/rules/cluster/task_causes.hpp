// Explains from task events why allocations do not run.
#pragma once

#include <string>

#include "core/model/allocation.hpp"
#include "core/state/state.hpp"

namespace simulator::checkers {

/// Whether all main tasks of the allocation have started at some time.
bool has_started_main_tasks(const core::model::Allocation& alloc);

/// What has failed a task or keeps it waiting: "task app of web.g[0]: Missing: ...". Empty if no event shows that.
std::string task_trouble(const core::model::Allocation& alloc);

/// The newest allocation of the group that is pending or has failed, or null.
core::state::Ref<core::model::Allocation> troubled_alloc(const core::state::State& state, const core::model::Job& job,
                                                         const std::string& group);

/// The trouble of that allocation. Without a clear cause, this is the last event of a pending task.
std::string group_trouble(const core::state::State& state, const core::model::Job& job, const std::string& group);

}  // namespace simulator::checkers
