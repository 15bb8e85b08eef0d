// Tells an allocation that its client has killed from one that has ended by itself. Both are `complete`.
#pragma once

#include "core/model/allocation.hpp"

namespace core::model {

/// Whether a task that determines the allocation's result was killed: the leader task, or else a main task.
bool has_killed_main_task(const Allocation& alloc, const TaskGroup& group);

}  // namespace core::model
