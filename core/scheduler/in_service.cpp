#include "core/scheduler/in_service.hpp"

#include <algorithm>

#include "core/model/serving.hpp"

namespace core::scheduler {
namespace {

bool is_ignored_on_update(const model::TaskGroup& group, const model::UnhealthyCheck& reported) {
  // Clients report names after interpolation.
  const auto may_be = [](const std::string& written, const std::string& name) {
    return written == name || written.contains("${");
  };
  const auto ignores = [&](const model::Service& service) {
    return may_be(service.name, reported.service) &&
           std::ranges::any_of(service.checks, [&](const model::ServiceCheck& check) {
             return check.on_update == "ignore" && may_be(check.name, reported.check);
           });
  };
  return std::ranges::any_of(group.services, ignores) || std::ranges::any_of(group.tasks, [&](const model::Task& task) {
           return std::ranges::any_of(task.services, ignores);
         });
}

}  // namespace

bool fails_update_checks(const model::Allocation& alloc) {
  if (alloc.unhealthy_checks.empty() || alloc.job == nullptr) return false;
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr || (group->update && group->update->health_check != "checks")) return false;
  return !std::ranges::all_of(alloc.unhealthy_checks,
                              [&](const auto& check) { return is_ignored_on_update(*group, check); });
}

bool is_in_service(const model::Allocation& alloc) {
  using enum model::Serving;
  const model::Serving status = model::serving_if_reachable(alloc);
  return (status == serving || status == checks_pending || status == checks_failing) && !fails_update_checks(alloc) &&
         !alloc.desired_transition.has_restart_turn();
}

}  // namespace core::scheduler
