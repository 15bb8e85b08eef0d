// Recognizes an unchanged job file that is registered again after an import.
#pragma once

#include "core/model/job.hpp"

namespace core::api {

/// Makes `job` equal to `stored` if they differ only in details that have no effect. A job imported from Nomad lacks
/// these details, so registering its unchanged file would otherwise create a new version and rerun a batch job.
/// `stored` may be null.
void keep_if_equivalent(model::Job& job, const model::Job* stored);

}  // namespace core::api
