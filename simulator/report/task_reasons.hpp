// Why a task restarted or failed, and why an allocation is unhealthy, in the words of its task events.
// Each function returns one line, or an empty string when the events that a task keeps do not say.
#pragma once

#include <string>

#include "core/model/allocation.hpp"

namespace simulator::report {

/// Of its last restart: "Exit Code: 1".
std::string restart_reason(const core::model::TaskState& task);
std::string failure_reason(const core::model::TaskState& task);
std::string unhealthy_reason(const core::model::Allocation& alloc);

}  // namespace simulator::report
