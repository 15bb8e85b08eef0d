// Compares the specifications of two job versions.
#pragma once

#include "core/model/job.hpp"

namespace core::state {

/// Whether `job` differs from `before`, ignoring the fields that servers maintain.
bool spec_changed(const model::Job& before, model::Job job);

}  // namespace core::state
