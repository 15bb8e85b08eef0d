// Adds Connect sidecar or gateway settings to a service registration.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "core/client/task/task_env.hpp"
#include "core/consul/registration.hpp"

namespace core::client {

/// Adds the service's sidecar or gateway, if it has one, to the registration `made`. `written` is the service as
/// written in the job, before interpolation. Returns the sidecar's listener check, if any.
std::expected<std::optional<consul::Check>, std::string> add_connect(const TaskPlace& place, const TaskEnv& env,
                                                                     const model::Service& written,
                                                                     consul::Registration& made);

}  // namespace core::client
