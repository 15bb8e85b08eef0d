// Adds Connect sidecar or gateway settings to a service registration.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "core/client/task/task_env.hpp"
#include "core/consul/registration.hpp"

namespace core::client {

/// `made` is the otherwise complete registration, and `written` is the uninterpolated service. Returns the sidecar's
/// listener check, if any. Adds no proxy if the job has none for the service.
std::expected<std::optional<consul::Check>, std::string> add_connect(const TaskPlace& place, const TaskEnv& env,
                                                                     const model::Service& written,
                                                                     consul::Registration& made);

}  // namespace core::client
