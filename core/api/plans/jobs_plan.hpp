// Plans the whole deployment of a job that is submitted, in the form that /v1/jobs/plan has for stored jobs.
#pragma once

#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

/// `job` must have been admitted, and the caller must be allowed to plan it.
Answer plan_whole_deployment(const Call& call, const model::Job& job, std::vector<std::string> warnings, bool diff);

}  // namespace core::api
