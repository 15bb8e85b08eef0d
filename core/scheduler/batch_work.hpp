// Whether the work of a batch allocation is done, so that it must not run again.
#pragma once

#include "core/model/allocation.hpp"
#include "core/model/node.hpp"

namespace core::scheduler {

/// The `message` in the metadata of the drain that a client asks for when its agent leaves.
inline constexpr const char* leave_drain_message = "shutting down";

/// Whether batch allocations leaving this node are stopped permanently, because an operator's drain reached its
/// deadline. If the agent is only shutting down, they run elsewhere.
bool ends_batch_work(const model::Node& node, WallTime now);

/// Whether a task that determines the allocation's result was killed: the leader task, or else a main task.
bool was_killed(const model::Allocation& alloc, const model::TaskGroup& group);

/// True when the allocation has the job's current version, and either ran to its end without a failure or was stopped
/// by a drain. Work that was killed for another reason (preemption, a lost node, an operator) is still to be done.
bool is_work_done(const model::Allocation& alloc, const model::Job& job);

}  // namespace core::scheduler
