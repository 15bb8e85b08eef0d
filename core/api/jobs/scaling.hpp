// Finds scaling policies for prefix and fuzzy search, and checks counts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

bool may_search_scaling_policies(const Call& call);
/// Returns the sorted IDs of the scaling policies that start with `prefix`, are in the request's namespace and are
/// visible to the caller.
std::vector<std::string> find_scaling_policies(const Call& call, const std::string& prefix);

/// Returns an error if the group cannot be scaled to this count now.
std::optional<Answer> refusal_of_count(const Call& call, const model::Job& job, const model::TaskGroup& group,
                                       std::int64_t count);

}  // namespace core::api
