// The payload of a dispatched job is stored compressed. As in Nomad, the routes that read one job or one allocation
// answer with its plain bytes.
#pragma once

#include "core/model/job.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// Gives `job` itself if it has no payload, or one that is not compressed. `job` may be null.
state::Ref<model::Job> with_plain_payload(const state::Ref<model::Job>& job);

}  // namespace core::api
