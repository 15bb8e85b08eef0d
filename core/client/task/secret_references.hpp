// Finds `${secret.NAME.KEY}` in the blocks of a task.
#pragma once

#include <string>

#include <boost/json/value.hpp>

#include "core/client/task/task_env.hpp"

namespace core::client {

/// The first reference in `written` that `env` has no value for, as it is written. Empty: there is none.
std::string unknown_secret_in(const TaskEnv& env, const boost::json::value& written);

/// What the task's services and script checks need of its secrets. A restarted agent must offer the same services
/// before it has fetched the secrets again, or they would leave the catalog for that time. The keys are references as
/// written, and names of the `env` block. Secrets that no service needs are not among them.
Variables secrets_in_services(const TaskPlace& place, const TaskEnv& env);

}  // namespace core::client
