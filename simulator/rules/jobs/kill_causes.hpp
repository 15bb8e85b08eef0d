// The causes for which a client may signal a task although the servers want its allocation to run.
//
// A cause counts only if the job or an operator asks for it and the task's events name it. TEMPLATES and CHECKS check
// that such events are true.
#pragma once

#include <cstdint>
#include <span>

#include "simulator/rules/jobs/past.hpp"

namespace simulator::promises {

/// The name may be in lower case and lack the prefix.
std::optional<std::int32_t> signal_named(std::string_view signal);

/// Returns the events after the task's last start, or all events if that start is not among them.
std::span<const model::TaskEvent> events_of_last_run(const model::TaskState& state);

// In these functions, `alloc` is the client's copy.

/// Whether a `change_signal` or an operator explains this signal.
bool is_notified(const Past& past, const model::Allocation& alloc, const model::Task& task, std::int32_t signal);
/// Whether the task is being restarted or failed for a cause of its own.
bool has_own_cause(const Past& past, const model::Allocation& alloc, const model::Task& task);
/// Whether a task has failed, the leader task has ended, or only sidecars are left.
bool is_ended_by_sibling(const model::Allocation& alloc);

/// Whether the task's driver is a plugin.
bool has_external_driver(const model::Task& task);

}  // namespace simulator::promises
