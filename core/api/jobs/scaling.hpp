// Scaling policies for the two searches.
#pragma once

#include <string>
#include <vector>

#include "core/api/call.hpp"

namespace core::api {

bool may_search_scaling_policies(const Call& call);
/// The IDs that begin so, sorted, of the policies that the caller may see in the namespace of the request.
std::vector<std::string> find_scaling_policies(const Call& call, const std::string& prefix);

}  // namespace core::api
