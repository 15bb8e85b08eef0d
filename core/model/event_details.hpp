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
/// In "Terminated": set if a shutdown of the machine or of the container engine has ended the task.
inline constexpr const char* interrupted = "interrupted";

// An event with one of the next keys is a finding (task_findings.hpp). An empty value withdraws the earlier finding.
inline constexpr const char* finding_prefix = "finding.";
/// The container engine does not respond. It is never withdrawn, and holds only while the node's driver is unhealthy.
inline constexpr const char* engine_unreachable = "finding.engine_unreachable";
/// A `${secret.NAME.KEY}` that has no value, and stays as written.
inline constexpr const char* missing_secret = "finding.missing_secret";
/// The source of a bind mount, as the job names it, that did not exist. The engine has created a directory there.
inline constexpr const char* missing_mount = "finding.missing_mount";
/// The image whose own health check fails.
inline constexpr const char* unhealthy_image = "finding.unhealthy_image";
/// The processor architecture of an image that was built for another one than the host's.
inline constexpr const char* foreign_image = "finding.foreign_image";
/// The port inside a container that a check cannot reach.
inline constexpr const char* closed_port = "finding.closed_port";

/// With `missing_mount`: set if nothing can fill the directory, because it is read-only and the task's own.
inline constexpr const char* stays_empty = "stays_empty";
/// With `closed_port`: the TCP addresses on which the container listens, if any, separated by ", ".
inline constexpr const char* listening = "listening";
/// With `closed_port`: set if the container listens on that port, but only on a loopback address.
inline constexpr const char* loopback_only = "loopback_only";

}  // namespace core::model::event_detail
