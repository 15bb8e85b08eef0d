// The released header core/server/leader/drain_order.hpp.
#pragma once

#include "core/model/job.hpp"
#include "core/model/volume_use.hpp"

namespace core::server {

inline bool is_csi_plugin(const model::Job& job) { return model::runs_csi_plugin(job); }

}  // namespace core::server
