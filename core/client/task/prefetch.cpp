#include "core/client/task/prefetch.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/client/alloc/lifecycle.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/task/task.hpp"

namespace core::client {
namespace {

constexpr const char* prefetch_event = "Prefetch";

bool is_image_known_early(const model::Task& task, const TaskEnv& env) {
  if (!task.config.is_object()) return true;
  constexpr std::string_view keys[] = {"image", "auth", "socket", "arch", "os", "variant"};
  return std::ranges::all_of(keys, [&](std::string_view key) {
    const auto* const value = task.config.get_object().if_contains(key);
    return value == nullptr || is_known_early(task, env, boost::json::serialize(*value));
  });
}

// Whether a task of this allocation, or of the previous one, could still build or push the image.
bool has_one_off_tasks(const model::TaskGroup& group) {
  return std::ranges::any_of(group.tasks, [](const model::Task& task) {
    return is_poststop(task) || (has_hook(task, "prestart") && !is_sidecar(task));
  });
}

}  // namespace

// A template with `env = true` may override any variable.
bool is_known_early(const model::Task& task, const TaskEnv& env, std::string_view text) {
  if (!text.contains("${")) return true;
  return std::ranges::none_of(task.templates, &model::Template::envvars) && !env.interpolate(text).contains("${");
}

model::TaskEvent not_prefetched(std::string_view what) {
  return task_event::of_source(prefetch_event,
                               fmt::format("{} is fetched after the previous allocation has stopped, because it uses "
                                           "variables that are set only when the task starts",
                                           what));
}

bool Task::prefetch(Turn& turn) {
  if (prefetch_.stage != Prefetch::Stage::idle || prefetch_.retry_at != Instant::never() || !runner_.waiting() ||
      waits_for_driver())
    return false;
  const auto& handover = placement_.alloc.handover;
  prefetch_.is_awaited = handover && !handover->overlaps();
  prefetch_.stage = Prefetch::Stage::done;
  if (is_poststop(*spec_)) return prefetch_.is_awaited;
  if (prefetch_.is_awaited && prefetch_.failures == 0)
    note(turn,
         task_event::of_source(
             prefetch_event,
             fmt::format(
                 "Cannot start beside allocation {}, because {}. Fetching images and artifacts before it is stopped",
                 handover->from.substr(0, 8), handover->obstacle)));
  prefetch_.stage = Prefetch::Stage::artifacts;
  if (spec_->artifacts.empty())
    prefetch_image(turn);
  else
    with_steps(turn, [&](StepTurn& steps) { preparation_.prefetch(steps, prefetch_.is_awaited); });
  return prefetch_.is_awaited || prefetch_.is_busy();
}

void Task::prefetch_image(Turn& turn) {
  prefetch_.stage = Prefetch::Stage::done;
  if (abilities().files != drivers::Files::image) return;
  if (!prefetch_.is_awaited && has_one_off_tasks(*placement_.group)) return;
  const TaskEnv env(place());
  if (!is_image_known_early(*spec_, env)) {
    if (prefetch_.is_awaited) note(turn, not_prefetched("The image"));
    return;
  }
  facilities_.drivers.use(turn, spec_->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    prefetch_.stage = Prefetch::Stage::image;
    driver.prefetch(turn.now,
                    {.key = key(),
                     .alloc = placement_.alloc,
                     .group = *placement_.group,
                     .task = *spec_,
                     .config = env.interpolate_config(spec_->config),
                     .env = {},
                     .alloc_dir = fmt::format("{}/{}", facilities_.config.alloc_dir, placement_.alloc.id),
                     .mounts = {},
                     .limits = {},
                     .logs = {},
                     .network_namespace = {},
                     .hostname = {}},
                    out);
  });
}

void Task::image_prefetched(Turn& turn, const drivers::Refused& why) {
  if (prefetch_.stage != Prefetch::Stage::image || is_dead()) return;
  prefetch_.stage = Prefetch::Stage::done;
  if (why.error.empty() || !prefetch_.is_awaited) return;
  // The configuration may become valid once its variables are set.
  if (why.invalid && !is_known_early(*spec_, TaskEnv(place()), boost::json::serialize(spec_->config)))
    return note(turn, not_prefetched("The image"));
  prefetch_failed(turn, {why.invalid ? task_event::failed_validation(why.error) : task_event::driver_failure(why.error),
                         why.recoverable});
}

void Task::prefetch_failed(Turn& turn, const StepFailed& failure) {
  prefetch_.stage = Prefetch::Stage::done;
  if (!prefetch_.is_awaited) return;
  prefetch_.stage = Prefetch::Stage::idle;
  note(turn, failure.event);
  const model::RestartPolicy& policy = runner_.config().restart;
  if (failure.recoverable && ++prefetch_.failures <= policy.attempts)
    prefetch_.retry_at = turn.now.instant + policy.delay;
  else
    feed(turn, TaskRunner::SetupFailed{"failed to fetch the task's image or artifacts"});
}

}  // namespace core::client
