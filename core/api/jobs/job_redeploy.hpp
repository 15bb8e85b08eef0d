// The route that deploys an unchanged job again.
#pragma once

#include "core/api/call.hpp"

namespace core::api {

/// Registers a new version that replaces every allocation, under the job's `update` rules.
Outcome job_redeploy(Call& call);
/// Registers the job unchanged, but as a new version, for which none of its allocations counts.
Outcome register_as_new_version(Call& call, const model::Job& current);

}  // namespace core::api
