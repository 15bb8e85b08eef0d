// What a client would say of a task when it starts it. Servers accept such a job without a warning.
#pragma once

#include <vector>

#include "agent/cli/migrate/findings.hpp"
#include "core/model/job.hpp"

namespace agent::cli::migrate {

/// Asks the code that a client runs. A `${...}` may become any value, so it is never the reason for a finding.
std::vector<Finding> check_task(const core::model::TaskGroup& group, const core::model::Task& task);

}  // namespace agent::cli::migrate
