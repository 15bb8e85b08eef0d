// Finds errors that a client would report when it starts a task. Servers accept such a job without a warning.
#pragma once

#include <vector>

#include "agent/cli/migrate/findings.hpp"
#include "core/model/job.hpp"

namespace agent::cli::migrate {

/// Runs the client's own validation. A `${...}` reference can have any value, so it never causes a finding.
std::vector<Finding> check_task(const core::model::TaskGroup& group, const core::model::Task& task);

}  // namespace agent::cli::migrate
