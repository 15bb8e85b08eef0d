// Interpolates `${...}` in job blocks that several client parts read, in the same fields as Nomad.
// tests/core/client/interpolation_test.cpp lists every string field of a group and whether it is interpolated.
#pragma once

#include "core/client/task/task_env.hpp"

namespace core::client {

/// Interpolates a service and its checks, except for script check commands (see interpolated_script).
model::Service interpolated(const TaskEnv& env, const model::Service& written);
/// Interpolates a command that runs inside a task and gives it the task's environment, `env`.
world::RunProgram interpolated_script(const TaskEnv& env, world::RunProgram written);
model::DnsConfig interpolated(const TaskEnv& env, const model::DnsConfig& written);
model::VolumeMount interpolated(const TaskEnv& env, const model::VolumeMount& written);

/// Returns the network options that the driver reads from the task's interpolated `config`.
drivers::NetworkOptions network_options(const TaskPlace& place, const TaskEnv& env);

/// Returns the variables that task steps added and that the task's services or the group's script checks refer to. The
/// task's other secrets are excluded.
Variables added_variables_in_services(const TaskPlace& place, const TaskEnv& env);

}  // namespace core::client
