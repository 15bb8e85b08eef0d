// Extracts from task events why a task restarted or failed, or why an allocation is unhealthy. Each function returns
// one line, or an empty string if the retained events give no reason.
#pragma once

#include <string>

#include "core/model/allocation.hpp"

namespace simulator::report {

/// Returns the reason for the last restart, such as "Exit Code: 1".
std::string restart_reason(const core::model::TaskState& task);
std::string failure_reason(const core::model::TaskState& task);
std::string unhealthy_reason(const core::model::Allocation& alloc);

}  // namespace simulator::report
