// Determines which of an allocation's services should currently be registered and which of their checks should run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/services/check.hpp"

namespace core::client {

/// A callback that receives the services of one task or of the group. `workload` is the task name or "group-NAME".
using Offer =
    base::FunctionRef<void(const TaskPlace&, const std::vector<model::Service>&, const std::string& workload)>;
/// Calls `offer` for each task that is up, and for the group once its network is ready. Skips workloads that are about
/// to stop or restart, so that they get no new traffic, and services that `only_serving` withholds.
void for_each_offer(const AllocRunner& runner, Offer offer);
/// True if for_each_offer() includes the group and every task that has a process.
bool offers_all(const AllocRunner& runner);
/// True if the task has a process that is not about to stop.
bool is_up(const Task& task);
/// Returns the start time of `task`, or the latest start of the main tasks if `task` is empty. Returns nullopt if any
/// such task is not up.
std::optional<WallTime> run_of(const AllocRunner& runner, const std::string& task);

/// Returns the allocation's services with provider "nomad".
std::vector<model::ServiceInstance> service_instances_of(const AllocRunner& runner);
/// Returns the checks of the allocation's services with provider "nomad".
std::vector<Check> checks_of(const AllocRunner& runner, const std::string& agent_version);

}  // namespace core::client
