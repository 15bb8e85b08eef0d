// Formats scaling policies and scaling events as text.
#pragma once

#include <string>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli {

std::string format_scaling_policies(const Json& policies, const Style& style);
std::string format_scaling_policy(const Json& policy, const Style& style);
/// Formats the events in the job's scaling status `scale`, newest first.
std::string format_scaling_events(const Json& scale, bool verbose);

}  // namespace agent::cli
