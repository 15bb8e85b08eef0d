// Environment variables that Consul Connect adds to tasks.
#pragma once

#include <string>

#include "core/client/task/task_env.hpp"

namespace core::client {

/// A task step sets this variable for a proxy whose image refers to it.
inline constexpr const char* envoy_version_variable = "NOMAD_envoy_version";

/// Converts a name for use in a variable: "count-api" becomes "count_api".
std::string name_for_shells(std::string name);
/// Adds NOMAD_UPSTREAM_IP_NAME, _PORT_NAME and _ADDR_NAME for the upstreams of all sidecars in the group.
void add_upstream_variables(const model::TaskGroup& group, Variables& variables);
/// Substitutes the Envoy version into image names from the node metadata, because interpolation is not recursive.
void add_envoy_version(const Variables& provided, Variables& node_values);

}  // namespace core::client
