// Tells what in a job keeps its machine from being adopted. `migrate check` and `migrate adopt` both ask here.
#pragma once

#include <string>
#include <vector>

#include "core/model/job.hpp"

namespace core::migration {

/// Each reason continues a sentence whose subject is the group or one of its allocations. Empty: it can be adopted.
std::vector<std::string> obstacles_to_adoption(const model::TaskGroup& group);

}  // namespace core::migration
