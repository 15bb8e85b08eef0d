// Recognizes an unchanged job file that is registered again after an import.
#pragma once

#include "core/model/job.hpp"

namespace core::api {

/// Makes `job` the same as `stored` where they differ only in details without effect. Nomad does not store those, so an
/// imported job lacks them, and a new version would run a batch job again. `stored` may be null.
void keep_if_equivalent(model::Job& job, const model::Job* stored);

}  // namespace core::api
