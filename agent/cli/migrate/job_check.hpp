// Judges one job as this agent would. It has no rules of its own about features: the reasons are those of
// core/jobspec and of the drivers, so a feature that is built there counts here.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/cli/migrate/findings.hpp"
#include "core/cron/time_zones.hpp"
#include "core/model/job.hpp"

namespace agent::cli::migrate {

/// `job` is complete, in the form that an import gives it.
std::vector<Finding> check_job(const core::model::Job& job, const core::cron::TimeZones& zones);

struct CheckedJob {
  std::shared_ptr<const core::model::Job> job;  // in the form that an import gives it; null: it cannot be read
  std::vector<Finding> findings;
};
/// The same for a job as Nomad's API gives it. Fields that the model does not keep are findings, too.
CheckedJob check_job_json(const Json& job, const core::cron::TimeZones& zones);

/// The paths of what `given` sets and `kept` has no field for: "TaskGroups[web].Tasks[app].Gpu". `kept` is `given`
/// after it was read into the model and written again.
std::vector<std::string> dropped_fields(const Json& given, const Json& kept);

}  // namespace agent::cli::migrate
