// Tells an allocation that its client has killed from one that has ended by itself. Both are `complete`.
// Also finds the crashes whose logs are kept longer.
#pragma once

#include "core/model/allocation.hpp"

namespace core::model {

/// Whether a task that determines the allocation's result was killed: the leader task, or else a main task.
bool has_killed_main_task(const Allocation& alloc, const TaskGroup& group);

/// For an ended allocation of a service or system job, returns when a task that had started last failed, or exited
/// with an error by itself. The restart policy may have started that task again.
std::optional<WallTime> last_crash(const Allocation& alloc);

}  // namespace core::model
