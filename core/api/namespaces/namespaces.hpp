// The restrictions that a namespace puts on jobs.
#pragma once

#include <string>
#include <string_view>

#include "core/model/job.hpp"
#include "core/model/namespace.hpp"

namespace core::api {

/// Part of the error for a job whose node pool its namespace forbids.
inline constexpr std::string_view pool_refusal = "is not allowed to run in node pool";

/// Applies the namespace's default node pool if the job sets none.
void take_default_pool(const model::Namespace& namespace_, model::Job& job);

/// Returns an error if the namespace does not allow the job, or else an empty string.
std::string refusal_of(const model::Job& job, const model::Namespace& namespace_);

}  // namespace core::api
