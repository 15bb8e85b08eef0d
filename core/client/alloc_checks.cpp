// What the checks of an allocation's services mean to it: which there are, whom they start again, and whether it is
// healthy.
#include <algorithm>

#include <fmt/format.h>

#include "core/client/alloc/alloc_runner.hpp"

namespace core::client {

using model::TaskRunState;

// From when its folders are there until it is to end, as in Nomad: a task that is between two runs fails its checks.
std::vector<Check> AllocRunner::checks(const model::Node& node, const Config& config) const {
  std::vector<Check> out;
  if (group_ == nullptr || !dir_made_ || killing_ || destroying_ || alloc_.server_terminal() || ended()) return out;
  const auto add = [&](const Task& task, const std::vector<model::Service>& services, const std::string& owner) {
    add_checks({.alloc = alloc_,
                .group = *group_,
                .task = *task.spec,
                .node = node,
                .region = config.region,
                .alloc_dir = config.alloc_dir},
               services, owner, config.version, out);
  };
  add(tasks_.begin()->second, group_->services, "");
  for (const auto& [name, task] : tasks_) add(task, task.spec->services, name);
  tell_apart(out);
  for (Check& check : out)
    for (const auto& [name, task] : tasks_) {
      const model::TaskState& state = task.runner.state();
      if ((check.restarts.empty() || check.restarts == name) && state.state == TaskRunState::running)
        check.runs_since = std::max(check.runs_since.value_or(state.started_at), state.started_at);
    }
  return out;
}

void AllocRunner::check_failed(Turn& turn, const std::string& wanted, const std::string& check) {
  for (auto& [name, task] : tasks_)
    if ((wanted.empty() || wanted == name) && task.runner.state().state == TaskRunState::running)
      feed(turn, name, task,
           TaskRunner::RestartRequested{
               .event = task_event::restart_signaled(fmt::format("healthcheck: check \"{}\" unhealthy", check)),
               .by_policy = true});
  settle(turn);
}

void AllocRunner::set_health(Turn& turn, const Health::Verdict& verdict) {
  if (!alloc_.deployment_status) alloc_.deployment_status.emplace();
  alloc_.deployment_status->healthy = verdict.healthy;
  alloc_.deployment_status->timestamp = turn.now.wall;
  for (const auto& [task, reason] : verdict.reasons)
    feed(turn, task, tasks_.at(task), TaskRunner::Noted{task_event::unhealthy(reason)});
  alloc_unsaved_ = true;
  needs_write_ = true;
  settle(turn);
}

// What the servers know of it is theirs, but for a health that they have not heard of yet.
void AllocRunner::keep_health(model::Allocation& newer) const {
  const auto& mine = alloc_.deployment_status;
  if (!mine || !mine->healthy || newer.deployment_id != alloc_.deployment_id) return;
  if (!newer.deployment_status) newer.deployment_status.emplace();
  if (newer.deployment_status->healthy) return;
  newer.deployment_status->healthy = mine->healthy;
  newer.deployment_status->timestamp = mine->timestamp;
}

}  // namespace core::client
