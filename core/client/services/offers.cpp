// What an allocation offers to others while its tasks run.
#include <algorithm>

#include <fmt/format.h>

#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/alloc/lifecycle.hpp"
#include "core/client/services/check_address.hpp"

namespace core::client {

// What is on its way to an end is offered no more, so that nobody who asks is sent to it.
void AllocRunner::each_offer(const model::Node& node, const Config& config, const Offer& offer) const {
  if (group_ == nullptr || killing_ || !alloc_.serves()) return;
  const auto place = [&](const Task& task) {
    return TaskPlace{.alloc = alloc_,
                     .group = *group_,
                     .task = *task.spec,
                     .node = node,
                     .region = config.region,
                     .alloc_dir = config.alloc_dir};
  };
  const Task* speaker = nullptr;  // whose variables the group's services may name
  bool all_run = true;
  for (const auto& [name, task] : tasks_) {
    if (!has_hook(*task.spec, "") && !is_sidecar(*task.spec)) continue;  // it prepares something, or cleans up
    const bool runs = task.runner.state().state == model::TaskRunState::running && !task.runner.being_killed();
    all_run = all_run && runs;
    if (speaker == nullptr) speaker = &task;
    if (runs) offer(place(task), task.spec->services, name);
  }
  if (all_run && speaker != nullptr) offer(place(*speaker), group_->services, "group-" + group_->name);
}

std::optional<std::string> AllocRunner::service_without_address(const Turn& turn) const {
  if (group_->services.empty() ||
      std::ranges::any_of(tasks_, [](const auto& entry) { return entry.second.runner.state().started_at.is_set(); }))
    return std::nullopt;
  const TaskPlace place = place_of(turn, tasks_.begin()->second);
  const TaskEnv env(place);
  for (const model::Service& service : group_->services) {
    const auto reached = service_address(place, env.interpolate(service.address), service.address_mode,
                                         env.interpolate(service.port_label));
    if (!reached)
      return fmt::format("unable to get address for service \"{}\": {}", env.interpolate(service.name),
                         reached.error());
  }
  return std::nullopt;
}

}  // namespace core::client
