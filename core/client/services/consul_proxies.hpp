// What Connect adds to the registration of a service: its sidecar, or the settings of its gateway.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "core/client/task/task_env.hpp"
#include "core/consul/registration.hpp"

namespace core::client {

/// `made` has all else, and `written` is the service as the job has it. Returns the check by which Consul sees that the
/// sidecar listens, if there is one. A service for which the job has no proxy stays without.
std::expected<std::optional<consul::Check>, std::string> add_connect(const TaskPlace& place, const TaskEnv& env,
                                                                     const model::Service& written,
                                                                     consul::Registration& made);

}  // namespace core::client
