#include "core/client/services/health.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/client/alloc/lifecycle.hpp"
#include "core/describe/text.hpp"
#include "core/model/killed_tasks.hpp"

namespace core::client {
namespace {

using model::TaskRunState;

// Nomad's defaults for groups without a `migrate` block.
const model::MigrateStrategy default_migration{
    .max_parallel = 1, .health_check = "checks", .min_healthy_time = 10s, .healthy_deadline = 5min};

// True for a lifecycle task that is expected to run to completion.
bool runs_to_completion(const model::Task& task) { return task.lifecycle && !task.lifecycle->sidecar; }

// The servers' copy does not always tell, because a snapshot restore undoes their order to stop.
bool was_stopped_without_failure(const model::Allocation& alloc, const model::TaskGroup& group) {
  return alloc.client_status != model::ClientStatus::failed &&
         std::ranges::none_of(alloc.task_states, [](const auto& task) { return task.second.failed; }) &&
         model::has_killed_main_task(alloc, group);
}

}  // namespace

std::optional<Health::Rules> Health::rules_of(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr || (!alloc.job->is_service() && !alloc.job->is_system())) return std::nullopt;
  if (alloc.server_terminal() || (alloc.deployment_status && alloc.deployment_status->healthy)) return std::nullopt;
  if (was_stopped_without_failure(alloc, *group)) return std::nullopt;
  if (alloc.deployment_id.empty()) {
    const model::MigrateStrategy& migrate = group->migrate ? *group->migrate : default_migration;
    return Rules{migrate.min_healthy_time, migrate.healthy_deadline, migrate.health_check == "checks", ""};
  }
  if (!group->update || group->update->max_parallel == 0 || group->update->health_check == "manual")
    return std::nullopt;
  return Rules{group->update->min_healthy_time, group->update->healthy_deadline,
               group->update->health_check == "checks", alloc.deployment_id};
}

std::optional<Health::Verdict> Health::look(Now now, const model::Allocation& alloc, const Evidence& evidence) {
  const model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return std::nullopt;
  WallTime last_start;
  if (paused_at_) deadline_ += now.instant - *std::exchange(paused_at_, std::nullopt);
  const Tasks tasks = tasks_of(alloc, *group, last_start);
  if (tasks == Tasks::ended || alloc.client_status == model::ClientStatus::failed)
    return unhealthy(now, alloc, *group, evidence);
  if (tasks != Tasks::run || evidence.is_withdrawn)
    tasks_since_ = Instant::never();
  else if (tasks_since_ == Instant::never() || last_start != last_start_)
    tasks_since_ = now.instant;
  last_start_ = last_start;
  if (rules_.use_checks && !std::ranges::all_of(evidence.checks, &WatchedCheck::allows_health))
    checks_since_ = Instant::never();
  else if (checks_since_ == Instant::never())
    checks_since_ = now.instant;
  const auto is_missing = [](const WatchedCheck* check) { return check->cannot_run && check->on_update != "ignore"; };
  if (tasks == Tasks::run && rules_.use_checks && std::ranges::any_of(evidence.checks, is_missing)) {
    paused_at_ = now.instant;
    return std::nullopt;
  }
  healthy_at_ = std::max(tasks_since_, checks_since_) + rules_.min_healthy_time;
  if (healthy_at_ <= now.instant) {
    // Consul may have stopped responding, so a fresh status must confirm that the checks still pass.
    const auto is_confirmed = [&](const WatchedCheck* check) {
      return !check->is_in_consul || check->seen_at >= healthy_at_;
    };
    if (!rules_.use_checks || std::ranges::all_of(evidence.checks, is_confirmed)) return Verdict{.healthy = true};
    healthy_at_ = Instant::never();
  }
  if (deadline_ <= now.instant) return unhealthy(now, alloc, *group, evidence);
  return std::nullopt;
}

Health::Tasks Health::tasks_of(const model::Allocation& alloc, const model::TaskGroup& group,
                               WallTime& last_start) const {
  bool all_run = true;
  for (const model::Task& task : group.tasks) {
    const auto found = alloc.task_states.find(task.name);
    if (is_poststop(task)) continue;
    if (found == alloc.task_states.end()) {
      all_run = false;
      continue;
    }
    const model::TaskState& state = found->second;
    const bool done = state.state == TaskRunState::dead && !state.failed && runs_to_completion(task);
    if (done && has_hook(task, "poststart")) continue;
    if (state.failed || (state.state == TaskRunState::dead && !done)) return Tasks::ended;
    all_run = all_run && state.state != TaskRunState::pending;
    last_start = std::max(last_start, state.started_at);
  }
  return all_run ? Tasks::run : Tasks::starting;
}

Health::Verdict Health::unhealthy(Now now, const model::Allocation& alloc, const model::TaskGroup& group,
                                  const Evidence& evidence) const {
  Verdict out;
  if (rules_.deployment.empty()) return out;
  for (const model::Task& task : group.tasks) {
    const auto state = alloc.task_states.find(task.name);
    if (state == alloc.task_states.end()) continue;
    if (std::string why = reason(now, task, state->second, evidence); !why.empty())
      out.reasons.emplace(task.name, std::move(why));
  }
  return out;
}

std::string Health::reason(Now now, const model::Task& task, const model::TaskState& state,
                           const Evidence& evidence) const {
  const std::string deadline = describe::duration_text(rules_.healthy_deadline);
  if (state.failed) return "Unhealthy because of failed task";
  if (state.state == TaskRunState::pending)
    return is_poststop(task) ? "" : fmt::format("Task not running by healthy_deadline of {}", deadline);
  if (state.state == TaskRunState::dead) return runs_to_completion(task) ? "" : "Unhealthy because of dead task";
  if (deadline_ > now.instant) return "";  // another task caused the failure
  if (state.started_at + rules_.min_healthy_time > now.wall)
    return fmt::format("Task not running for min_healthy_time of {} by healthy_deadline of {}",
                       describe::duration_text(rules_.min_healthy_time), deadline);
  std::vector<std::string> failing;
  for (const WatchedCheck* check : evidence.checks) {
    if (check->allows_health() || (!check->subject.empty() && check->subject != task.name)) continue;
    const bool is_unread = check->is_in_consul && check->status == CheckStatus::unknown;
    const std::string service = check->service + (is_unread ? " (no status from Consul)" : "");
    if (std::ranges::find(failing, service) == failing.end()) failing.push_back(service);
  }
  if (!rules_.use_checks || failing.empty()) return "";
  return fmt::format("Services not healthy by deadline: {}", fmt::join(failing, ", "));
}

}  // namespace core::client
