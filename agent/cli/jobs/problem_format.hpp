// The servers' diagnosis as text, for `job status` and `operator problems`.
#pragma once

#include <string>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli {

/// Formats the section "Problems" from a row of /v1/jobs/health. Returns "" if the job has none.
std::string format_job_problems(const Json& health, const Style& style);

/// Formats the `RootCauses` of /v1/overview. Long lists of jobs and nodes are shortened unless the style is verbose.
std::string format_root_causes(const Json& causes, const Style& style);

}  // namespace agent::cli
