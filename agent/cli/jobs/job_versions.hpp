// The versions of a job and their dependencies, as commands read and show them. `response` is that of
// /v1/job/:id/versions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli {

/// Returns the version whose `key` has this value, or null.
const Json& find_version(const Json& response, std::string_view key, std::int64_t value);
/// Returns the version that /v1/job/:id gives. Updates that wait, or never started, may be newer.
const Json& current_version(const Json& response);
/// Whether `later` has taken the place of the version with this modify index. Scaling or stopping a version does not.
bool replaces(const Json& response, const Json& later, std::int64_t job_modify_index);
/// Names the runs in a `MetBy` list, such as: job "migrate" version 3, which ended at 2026-11-22T12:16:28Z (9s ago).
std::vector<std::string> describe_runs(const Json& met_by, std::int64_t now);
/// Formats the response of /v1/job/:id/gate for `job status`.
std::string format_gate(const Json& gate, const Json& job);
/// Formats the runs that have met a job's dependencies as a section of `job status`. Returns "" if there are none.
std::string format_met_by(const Json& job, const Style& style);

}  // namespace agent::cli
