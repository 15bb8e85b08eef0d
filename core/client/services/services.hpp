// Builds the registrations of an allocation's services with provider "nomad" for the servers' service catalog.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/client/task/task_env.hpp"
#include "core/model/allocation.hpp"

namespace core::client {

/// Adds the Nomad services in `services` to `out`. `workload` is the task name or "group-NAME".
void add_instances(const TaskPlace& place, const std::vector<model::Service>& services, std::string_view workload,
                   std::vector<model::ServiceInstance>& out);

/// `service` is interpolated.
std::string instance_id(const model::Allocation& alloc, std::string_view workload, const model::Service& service);

}  // namespace core::client
