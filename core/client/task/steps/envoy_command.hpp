// Builds the `consul connect envoy -bootstrap` command for a proxy task.
#pragma once

#include <string>

#include "core/client/task/task_env.hpp"
#include "core/consul/config.hpp"
#include "core/world/work.hpp"

namespace core::client {

// In these functions, `service` is the uninterpolated group service that the task's kind refers to.

/// Returns the proxy's service ID in Consul.
std::string proxy_service_id(const TaskPlace& place, const model::Service& service);
/// Returns NOMAD_ENVOY_ADMIN_ADDR_NAME and NOMAD_ENVOY_READY_ADDR_NAME.
Variables envoy_variables(const TaskPlace& place, const model::Service& service);
/// Builds the bootstrap command. It contains no ACL token, because its arguments and environment are saved for
/// debugging. `env` is the task's environment.
world::RunProgram envoy_command(const TaskPlace& place, const TaskEnv& env, const model::Service& service,
                                const consul::Config& consul);

}  // namespace core::client
