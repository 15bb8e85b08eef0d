// Deployments as text. Pure: the API's JSON in, what is printed out.
#pragma once

#include <string>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli {

/// The table of `deployment list`.
std::string format_deployments(const Json& deployments, const Style& style);
/// The groups of one, with how far they are.
std::string format_deployed_groups(const Json& groups);
/// The whole of one, as `deployment status` shows it.
std::string format_whole_deployment(const Json& deployment, const Style& style);
/// As `job status` shows the latest one.
std::string format_deployment(const Json& deployment, const Style& style);

}  // namespace agent::cli
