// Checks whether this agent can run a job. The rules come from core/jobspec and the drivers, so the check picks up new
// features automatically.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/cli/migrate/findings.hpp"
#include "core/cron/time_zones.hpp"
#include "core/model/job.hpp"

namespace agent::cli::migrate {

/// `job` must be complete, as produced by an import.
std::vector<Finding> check_job(const core::model::Job& job, const core::cron::TimeZones& zones);

struct CheckedJob {
  std::shared_ptr<const core::model::Job> job;  // the job as an import would store it, or null if decoding failed
  std::vector<Finding> findings;
};
/// Like check_job(), for a job from Nomad's API. Also reports fields that the model drops.
CheckedJob check_job_json(const Json& job, const core::cron::TimeZones& zones);

/// Returns the paths of fields that are set in `given` but missing from `kept`, such as
/// "TaskGroups[web].Tasks[app].Gpu". `kept` is `given` after a round trip through the model.
std::vector<std::string> dropped_fields(const Json& given, const Json& kept);

}  // namespace agent::cli::migrate
