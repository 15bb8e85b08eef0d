// The route that deploys an unchanged job again.
#pragma once

#include "core/api/call.hpp"

namespace core::api {

/// Registers a new version that replaces every allocation, under the job's `update` rules.
Outcome job_redeploy(Call& call);

}  // namespace core::api
