// Keys of TaskEvent::details that clients write so that servers need not parse an event's message.
#pragma once

namespace core::model::event_detail {

/// In "Template": the display names of the inputs that the task waits for.
inline constexpr const char* missing = "missing";
/// In "Template": the path and the namespace of the first Nomad variable among them.
inline constexpr const char* missing_variable = "missing_variable";
inline constexpr const char* missing_variable_namespace = "missing_variable_namespace";
/// In "Restart Signaled": the name of the check whose `check_restart` restarts the task.
inline constexpr const char* failed_check = "failed_check";

}  // namespace core::model::event_detail
