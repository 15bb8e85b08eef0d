// What an allocation offers to others: the running instances of its services of the provider "nomad", as the servers'
// catalogue shows them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/client/task/task_env.hpp"
#include "core/model/allocation.hpp"

namespace core::client {

/// Adds those of `services` to `out`. `workload` is the task that offers them, or "group-NAME".
void add_instances(const TaskPlace& place, const std::vector<model::Service>& services, std::string_view workload,
                   std::vector<model::ServiceInstance>& out);

}  // namespace core::client
