// Jobs, their allocations and deployments as text. Pure: the API's JSON in, what is printed out.
#pragma once

#include <span>
#include <string>

#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"
#include "agent/cli/streams.hpp"

namespace agent::cli {

/// The table of `job status`, from /v1/jobs. `with_namespace` adds its column.
std::string format_jobs(const Json& jobs, bool with_namespace);
/// With a last column from the rows of /v1/jobs/health, if there are any.
std::string format_jobs(const Json& jobs, bool with_namespace, const Json& health);

/// "2026-11-22T12:16:28Z (5h from now)": when a periodic job is launched next; empty when it is not.
std::string format_next_launch(const Json& job, const Streams& io);
/// The same for a launch at a given time. Both are in the job's `time_zone`, in which its schedule is written.
std::string format_launch(const Json& job, std::int64_t nanos, const Streams& io);

/// The first block of `job status ID`, from /v1/job/ID.
std::string format_job_basics(const Json& job, const Streams& io);

/// All that is behind it for one job; every part may be null.
struct JobParts {
  Json job, summary, evaluations, deployment, allocations;
  Json children;  // jobs launched by this one, for periodic and parameterized jobs
};
std::string format_job_parts(const JobParts& parts, bool show_evaluations, const Style& style);

/// Table of allocation stubs as in `job status`; `node_names` adds that column where verbose.
std::string format_allocs(const Json& allocs, bool node_names, const Style& style);

}  // namespace agent::cli
