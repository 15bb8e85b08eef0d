// Shows whether allocations serve. Each function returns an empty string for a job without services, and for
// allocations without `Serving`, which only our servers add, on `?health=true`.
#pragma once

#include <string>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli {

/// Returns "yes", or "no" with the reason. Empty for a stopped allocation. `alloc` must include its job.
std::string format_alloc_serving(const Json& alloc);
/// Returns the section "Serving" of `job status`, with a row for each group.
std::string format_job_serving(const Json& job, const Json& allocs, const Style& style);

}  // namespace agent::cli
