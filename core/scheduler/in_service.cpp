#include "core/scheduler/in_service.hpp"

#include "core/model/serving.hpp"

namespace core::scheduler {

bool fails_update_checks(const model::Allocation& alloc) {
  if (alloc.unhealthy_checks.empty() || alloc.job == nullptr) return false;
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  return group != nullptr && (!group->update || group->update->health_check == "checks") &&
         model::fails_steadily(alloc);
}

bool is_available(const model::Allocation& alloc) {
  using enum model::Serving;
  const model::Serving status = model::serving_if_reachable(alloc);
  return (status == serving || status == checks_pending || status == checks_failing) && !fails_update_checks(alloc) &&
         !alloc.desired_transition.has_restart_turn();
}

}  // namespace core::scheduler
