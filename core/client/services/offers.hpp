// Which services an allocation offers at the moment, and which of their checks are to run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/services/check.hpp"

namespace core::client {

/// `workload` is the name of the task that has the services, or "group-NAME".
using Offer =
    base::FunctionRef<void(const TaskPlace&, const std::vector<model::Service>&, const std::string& workload)>;
/// Calls `offer` for each task that is up, and for the group from when its network is there. What is about to end or to
/// restart is left out, so that nobody who asks is sent to it.
void for_each_offer(const AllocRunner& runner, Offer offer);
/// The group is offered, and so is each task that has a process.
bool offers_all(const AllocRunner& runner);
/// It has a process, which is not about to end.
bool is_up(const Task& task);
/// When `task` was started, or without that name the last of the main tasks. Nothing while one of them is not up.
std::optional<WallTime> run_of(const AllocRunner& runner, const std::string& task);

/// Its services of the provider "nomad".
std::vector<model::ServiceInstance> service_instances_of(const AllocRunner& runner);
/// The checks of those.
std::vector<Check> checks_of(const AllocRunner& runner, const std::string& agent_version);

}  // namespace core::client
