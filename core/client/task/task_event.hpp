// Task events as Nomad writes them: type, fields, details and the sentence people read
// (client-internals.md §7, "Task events").
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "core/model/allocation.hpp"

namespace core::client::task_event {

/// A task keeps its newest events only.
inline constexpr std::size_t kept = 10;

struct Exit {
  std::int32_t exit_code = 0;
  std::int32_t signal = 0;
  bool oom_killed = false;
  std::string message;  // why nothing better is known
  bool interrupted = false;
};

model::TaskEvent received();
model::TaskEvent building_task_dir();
/// `reason` is shown as it is.
model::TaskEvent setup_failure(std::string reason, bool fails_task);
model::TaskEvent failed_validation(std::string error);
model::TaskEvent driver_failure(std::string error);
model::TaskEvent driver_message(std::string message, std::map<std::string, std::string> details);
model::TaskEvent downloading_artifacts();
model::TaskEvent failed_artifact(std::string error);
/// What a step does on the way, or could not do: `source` is its name ("Template").
model::TaskEvent hook_message(std::string message);
model::TaskEvent hook_failed(std::string message);
model::TaskEvent of_source(std::string source, std::string message);
/// Why its allocation is not healthy.
model::TaskEvent unhealthy(std::string reason);
model::TaskEvent restart_signaled(std::string reason);
model::TaskEvent signaling(const std::string& signal, std::string reason);
/// The task is ended, and has failed, for `reason`.
model::TaskEvent killing_failed(std::string reason);
model::TaskEvent started();
model::TaskEvent terminated(const Exit& exit);
model::TaskEvent restarting(Duration delay, std::string reason);
model::TaskEvent not_restarting(std::string reason);
model::TaskEvent killing(Duration kill_timeout);
model::TaskEvent killed();
model::TaskEvent waiting_for_shutdown_delay(Duration delay);
model::TaskEvent skipping_shutdown_delay(Duration delay);
model::TaskEvent sibling_failed(const std::string& sibling);
model::TaskEvent leader_dead();
model::TaskEvent main_tasks_dead();
model::TaskEvent restore_failed();

/// True for a finding (core/model/task_findings.hpp) that says nothing new.
bool is_known_finding(const model::TaskState& state, const model::TaskEvent& event);
/// Appends `event`, dropping the oldest beyond `kept`. Open findings are not dropped.
void append(model::TaskState& state, model::TaskEvent event);

}  // namespace core::client::task_event
