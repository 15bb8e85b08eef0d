#include "core/client/services/offers.hpp"

#include <algorithm>

#include "core/client/alloc/lifecycle.hpp"
#include "core/client/services/services.hpp"

namespace core::client {

// What is on its way to an end is offered no more, so that nobody who asks is sent to it.
void for_each_offer(const AllocRunner& runner, Offer offer) {
  if (!runner.is_running() || !runner.alloc().serves()) return;
  const Task* speaker = nullptr;  // whose variables the group's services may name
  bool all_run = true;
  for (const auto& [name, task] : runner.tasks().all()) {
    if (!has_hook(task.spec(), "") && !is_sidecar(task.spec())) continue;  // it prepares something, or cleans up
    const bool runs = task.is_running() && !task.runner().being_killed();
    all_run = all_run && runs;
    if (speaker == nullptr) speaker = &task;
    if (runs) offer(task.service_place(), task.spec().services, name);
  }
  if (!all_run || speaker == nullptr) return;
  const TaskPlace place = speaker->service_place();
  offer(place, place.group.services, "group-" + place.group.name);
}

std::vector<model::ServiceInstance> service_instances_of(const AllocRunner& runner) {
  std::vector<model::ServiceInstance> out;
  for_each_offer(runner, [&](const TaskPlace& place, const std::vector<model::Service>& services,
                             const std::string& workload) { add_instances(place, services, workload, out); });
  return out;
}

// From when its folder is there until it is to end, as in Nomad: a task that is between two runs fails its checks.
std::vector<Check> checks_of(const AllocRunner& runner, const std::string& agent_version) {
  std::vector<Check> out;
  if (!runner.is_running() || runner.is_told_to_stop()) return out;
  const auto& tasks = runner.tasks().all();
  const TaskPlace first = tasks.begin()->second.service_place();
  add_checks(first, first.group.services, "", agent_version, out);
  for (const auto& [name, task] : tasks)
    add_checks(task.service_place(), task.spec().services, name, agent_version, out);
  tell_apart(out);
  for (Check& check : out)
    for (const auto& [name, task] : tasks) {
      const WallTime started_at = task.runner().state().started_at;
      if ((check.restarts.empty() || check.restarts == name) && task.is_running())
        check.runs_since = std::max(check.runs_since.value_or(started_at), started_at);
    }
  return out;
}

}  // namespace core::client
