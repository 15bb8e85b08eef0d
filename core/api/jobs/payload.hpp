// The payload of a dispatched job is stored compressed. As in Nomad, the routes that read a single job or allocation
// return it decompressed.
#pragma once

#include "core/model/job.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// Returns the job with its payload decompressed, or `job` itself if there is no compressed payload. `job` may be null.
state::Ref<model::Job> with_plain_payload(const state::Ref<model::Job>& job);

}  // namespace core::api
