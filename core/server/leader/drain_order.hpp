// The order in which a drain stops jobs. The drainer and the plan of a drain share it.
#pragma once

#include <algorithm>

#include "core/model/job.hpp"
#include "core/model/volume_use.hpp"

namespace core::server {

/// Whether the job runs a CSI plugin. Such jobs are drained last, because other allocations need the plugin to release
/// their volumes.
inline bool is_csi_plugin(const model::Job& job) { return model::runs_csi_plugin(job); }

}  // namespace core::server
