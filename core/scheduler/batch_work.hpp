// Decides whether a batch allocation has finished its work and so must not run again.
#pragma once

#include "core/model/allocation.hpp"
#include "core/model/node.hpp"
#include "core/model/node_events.hpp"

namespace core::scheduler {

/// The `message` in the drain metadata when a client drains its own node on shutdown.
inline constexpr const char* leave_drain_message = model::node_event::leave_drain_message;

/// Whether batch allocations leaving this node are stopped permanently, because an operator's drain reached its
/// deadline. If the agent is only shutting down, they run elsewhere.
bool ends_batch_work(const model::Node& node, WallTime now);

/// Whether an operator's drain has completed while the allocation was on the node. That also ends its work: the drain
/// of a disconnected node completes at its deadline, before the scheduler has stopped anything.
bool has_outlived_drain(const model::Allocation& alloc, const model::Node& node);

/// Whether a task that determines the allocation's result was killed: the leader task, or else a main task.
bool was_killed(const model::Allocation& alloc, const model::TaskGroup& group);

/// Whether the allocation has the job's current version and either completed successfully or was stopped by a drain. An
/// allocation killed for another reason (preemption, a lost node, an operator) must run again.
bool is_work_done(const model::Allocation& alloc, const model::Job& job);

}  // namespace core::scheduler
