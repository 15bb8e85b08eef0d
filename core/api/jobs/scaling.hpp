// Finds scaling policies for prefix and fuzzy search.
#pragma once

#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

bool may_search_scaling_policies(const Call& call);
/// Returns the sorted IDs of the scaling policies that start with `prefix`, are in the request's namespace and are
/// visible to the caller.
std::vector<std::string> find_scaling_policies(const Call& call, const std::string& prefix);

}  // namespace core::api
