// What Consul Connect adds to the environment of tasks.
#pragma once

#include <string>

#include "core/client/task/task_env.hpp"

namespace core::client {

/// A step provides it to a proxy whose image names it.
inline constexpr const char* envoy_version_variable = "NOMAD_envoy_version";

/// "count-api" is "count_api".
std::string name_for_shells(std::string name);
/// NOMAD_UPSTREAM_IP_NAME, _PORT_NAME and _ADDR_NAME, for the upstreams of all sidecars of the group.
void add_upstream_variables(const model::TaskGroup& group, Variables& variables);
/// The images that a node's meta names refer to the version of Envoy, and references are not filled in twice.
void add_envoy_version(const Variables& provided, Variables& node_values);

}  // namespace core::client
