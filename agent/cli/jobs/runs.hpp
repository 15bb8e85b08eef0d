// The results of runs and the authors of changes, as commands show them.
#pragma once

#include <cstdint>
#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

/// Formats the response of /v1/job/:id/runs as a section of `job status`. Returns "" if it has no run.
std::string format_runs(const Json& runs, const Style& style);
/// Formats the `Author` of an entry of /v1/history.
std::string format_author(const Json& author, const Style& style);
/// Prints the result of a run, and returns the exit code for it.
int report_run(Call& call, const std::string& job_id, const Json& run);
/// Waits until the job's run has ended, and reports it. Given the modify index of a version, it reports that run as
/// cancelled once another version has replaced it.
int wait_for_run(Call& call, const std::string& job_id, std::int64_t job_modify_index = 0);

}  // namespace agent::cli
