// Which services an allocation offers at the moment, and which of their checks are to run.
#pragma once

#include <string>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/services/check.hpp"

namespace core::client {

/// `workload` is the name of the task that has the services, or "group-NAME".
using Offer =
    base::FunctionRef<void(const TaskPlace&, const std::vector<model::Service>&, const std::string& workload)>;
/// Calls `offer` for each task that runs, and for the group when all run.
void for_each_offer(const AllocRunner& runner, Offer offer);

/// Its services of the provider "nomad".
std::vector<model::ServiceInstance> service_instances_of(const AllocRunner& runner);
/// The checks of those.
std::vector<Check> checks_of(const AllocRunner& runner, const std::string& agent_version);

}  // namespace core::client
