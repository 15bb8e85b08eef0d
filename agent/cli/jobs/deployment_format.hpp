// Pure functions that format the API's deployment JSON as text.
#pragma once

#include <string>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli {

/// Formats the table that `deployment list` prints.
std::string format_deployments(const Json& deployments, const Style& style);
/// Formats the progress of a deployment's task groups.
std::string format_deployed_groups(const Json& groups);
/// Formats a deployment for `deployment status`.
std::string format_whole_deployment(const Json& deployment, const Style& style);
/// Formats the latest deployment for `job status`.
std::string format_deployment(const Json& deployment, const Style& style);

}  // namespace agent::cli
