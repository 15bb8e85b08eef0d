#include "core/model/serving.hpp"

#include <algorithm>
#include <tuple>

namespace core::model {
namespace {

// A main task that has finished successfully does not count against the others.
bool main_tasks_run(const Allocation& alloc) {
  const TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return false;
  bool any_runs = false;
  for (const Task& task : group->tasks) {
    if (task.lifecycle && !task.lifecycle->hook.empty()) continue;
    const auto found = alloc.task_states.find(task.name);
    if (found == alloc.task_states.end() || found->second.state == TaskRunState::pending || found->second.failed)
      return false;
    any_runs = any_runs || found->second.state == TaskRunState::running;
  }
  return any_runs;
}

// Returns 0 if interpolation cannot turn `written` into `name`, and otherwise more for more literal characters.
std::size_t similarity(std::string_view written, std::string_view name) {
  if (!written.contains("${")) return written == name ? name.size() + 1 : 0;
  const std::string_view start = written.substr(0, written.find("${"));
  const std::string_view end = written.substr(written.rfind('}') + 1);
  return name.starts_with(start) && name.ends_with(end) ? start.size() + end.size() + 1 : 0;
}

}  // namespace

bool is_reachable(const Node* node) {
  return node != nullptr && node->status != NodeStatus::down && node->status != NodeStatus::disconnected;
}

Serving serving_of(const Allocation& alloc, const Node* node) {
  return alloc.terminal() || is_reachable(node) ? serving_if_reachable(alloc) : Serving::node_unreachable;
}

Serving serving_if_reachable(const Allocation& alloc) {
  if (alloc.terminal()) return Serving::stopped;
  if (alloc.client_status == ClientStatus::unknown) return Serving::node_unreachable;
  if (alloc.client_status != ClientStatus::running || alloc.tasks_stopping || !main_tasks_run(alloc))
    return Serving::tasks_not_running;
  Serving out = Serving::serving;
  for (const UnhealthyCheck& check : alloc.unhealthy_checks)
    if (!is_ignored(alloc, check))
      out = std::max(out, check.pending ? Serving::checks_pending : Serving::checks_failing);
  return out;
}

// A report below level 5 lacks the flag, so the check with the most similar name decides.
bool is_ignored(const Allocation& alloc, const UnhealthyCheck& check) {
  const TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (check.ignored || group == nullptr) return check.ignored;
  std::pair<std::size_t, bool> best{0, true};  // similarity, and whether the check counts
  const auto search = [&](const std::vector<Service>& services) {
    for (const Service& service : services)
      for (const ServiceCheck& one : service.checks)
        best = std::max(best, {similarity(service.name, check.service) * similarity(one.name, check.check),
                               one.on_update != "ignore"});
  };
  search(group->services);
  for (const Task& task : group->tasks) search(task.services);
  return !best.second;
}

bool fails_steadily(const Allocation& alloc) {
  return std::ranges::any_of(alloc.unhealthy_checks,
                             [&](const auto& check) { return !check.flapping && !is_ignored(alloc, check); });
}

Listing listing_of(const Allocation& alloc, const ServiceInstance& instance) {
  return alloc.serves() ? reported_listing_of(alloc, instance) : Listing::unlisted;
}

Listing reported_listing_of(const Allocation& alloc, const ServiceInstance& instance) {
  if (alloc.tasks_stopping || !main_tasks_run(alloc)) return Listing::unlisted;
  Listing out = Listing::listed;
  for (const UnhealthyCheck& check : alloc.unhealthy_checks)
    if (check.service_id.empty() ? check.service == instance.name : check.service_id == instance.id)
      out = std::max(out, check.flapping ? Listing::last_resort : Listing::unlisted);
  return out;
}

// An instance has only the interpolated name and port label, at the end of its ID. The most similar service decides.
bool is_only_serving(const Allocation& alloc, const ServiceInstance& instance) {
  const TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return false;
  std::tuple<bool, std::size_t, bool> best{false, 0, false};  // same ID, similarity, and the result
  const auto search = [&](const std::vector<Service>& services, std::string_view workload) {
    for (const Service& service : services) {
      const std::size_t score = service.provider == "nomad" ? similarity(service.name, instance.name) : 0;
      if (score == 0) continue;
      const bool has_id =
          instance.id.ends_with('-' + std::string(workload) + '-' + instance.name + '-' + service.port_label);
      best = std::max(best, {has_id, score, service.only_serving});
    }
  };
  search(group->services, "group-" + group->name);
  for (const Task& task : group->tasks) search(task.services, task.name);
  return std::get<2>(best);
}

std::string check_words(const std::string& check, const std::string& service) {
  const std::string of_service = "of service \"" + service + '"';
  return check == "service: \"" + service + "\" check" ? "check " + of_service
                                                       : "check \"" + check + "\" " + of_service;
}

}  // namespace core::model
