// Finds `${secret.NAME.KEY}` in the blocks of a task.
#pragma once

#include <string>

#include <boost/json/value.hpp>

#include "core/client/task/task_env.hpp"

namespace core::client {

/// Returns the text of the first reference in `written` that `env` cannot resolve, or "" if there is none.
std::string unknown_secret_in(const TaskEnv& env, const boost::json::value& written);

/// Returns only the secrets that the task's services and script checks use, keyed by reference text or `env` variable
/// name. A restarted agent needs them to keep the services registered until it has fetched the secrets again.
Variables secrets_in_services(const TaskPlace& place, const TaskEnv& env);

/// Applies a SecretFilter of the secrets in `env`. For programs of release 0.3.0; defined in
/// simulator/package/released.
std::string without_secret_values(const TaskEnv& env, std::string message);
model::TaskEvent without_secret_values(const TaskEnv& env, model::TaskEvent event);

}  // namespace core::client
