// The problems of a job's host names (docs/jobs/https.md), and of the job that serves them.
#pragma once

#include <string>
#include <vector>

#include "core/api/overview/job_health.hpp"

namespace core::api {

/// Adds to a job's diagnosis, which must otherwise be complete.
void add_ingress_problems(const Call& call, const model::Job& job, JobHealth& health);
/// Adds what can be told before the job is stored.
void warn_of_hosts(const Call& call, const model::Job& job, std::vector<std::string>& warnings);

}  // namespace core::api
