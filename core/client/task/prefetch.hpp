// While an allocation waits for another one to end, its tasks download their artifacts and then pull their images.
// Artifacts stay staged until the task directory exists. Nothing is persisted, so a restarted agent begins again.
//
// In a model::Handover without overlap, the old allocation is stopped only after this has succeeded. A failure is then
// retried as the `restart` block says, and finally fails the task. In any other case it only saves time: it fetches
// nothing that the old allocation or a prestart task could still change, and leaves failures to the task's start.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/client/task/task_env.hpp"

namespace core::client {

/// The progress of one task. Task drives it, in prefetch.cpp.
struct Prefetch {
  enum class Stage { idle, artifacts, image, done };
  Stage stage = Stage::idle;
  bool is_awaited = false;  // the old allocation runs until this is done
  std::int32_t failures = 0;
  Instant retry_at = Instant::never();

  bool is_busy() const { return stage == Stage::artifacts || stage == Stage::image; }
};

/// Whether `env` already gives `text` its final value, although no step has read secrets or rendered templates.
bool is_known_early(const model::Task& task, const TaskEnv& env, std::string_view text);

/// The event that says that `what` is fetched only at the task's start.
model::TaskEvent not_prefetched(std::string_view what);

}  // namespace core::client
