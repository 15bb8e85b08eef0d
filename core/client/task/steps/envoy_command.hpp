// The call of `consul connect envoy -bootstrap` for a proxy's task.
#pragma once

#include <string>

#include "core/client/task/task_env.hpp"
#include "core/consul/config.hpp"
#include "core/world/work.hpp"

namespace core::client {

// In all of these, `service` is the one of the group that the task's kind names, as the job has it.

/// Under which Consul lists the proxy.
std::string proxy_service_id(const TaskPlace& place, const model::Service& service);
/// NOMAD_ENVOY_ADMIN_ADDR_NAME and NOMAD_ENVOY_READY_ADDR_NAME.
Variables envoy_variables(const TaskPlace& place, const model::Service& service);
/// It has no token: arguments and environment are kept for people to read. `env` is the task's.
world::RunProgram envoy_command(const TaskPlace& place, const TaskEnv& env, const model::Service& service,
                                const consul::Config& consul);

}  // namespace core::client
