// The blocks of a job that more than one part of the client reads, with `${...}` replaced in the fields in which Nomad
// replaces it. tests/core/client/interpolation_test.cpp lists every text field of a group, and says which these are.
#pragma once

#include "core/client/task/task_env.hpp"

namespace core::client {

/// With its checks. The command of a script check stays as written: see interpolated_script.
model::Service interpolated(const TaskEnv& env, const model::Service& written);
/// A program that is to run in the task which `env` belongs to, with that environment.
world::RunProgram interpolated_script(const TaskEnv& env, world::RunProgram written);
model::DnsConfig interpolated(const TaskEnv& env, const model::DnsConfig& written);
model::VolumeMount interpolated(const TaskEnv& env, const model::VolumeMount& written);

/// What the task's driver makes of its interpolated `config`.
drivers::NetworkOptions network_options(const TaskPlace& place, const TaskEnv& env);

/// Those variables of `env` that services of the task or its group may name, and that only its steps know. Other
/// secrets of a task are not among them.
Variables added_variables_in_services(const TaskPlace& place, const TaskEnv& env);

}  // namespace core::client
