// What scenarios and other rules need to know about the API users.
#pragma once

#include <string_view>

namespace simulator::api_users {

/// The IDs of the users' jobs start with this.
inline constexpr std::string_view job_prefix = "sim-api-";

/// The features of requests.cpp that the model can follow through lost responses.
inline constexpr std::string_view cluster_features[] = {
    "variables", "locks", "keys",     "namespaces", "pools",       "policies", "roles",       "tokens",
    "methods",   "jobs",  "dispatch", "settings",   "csi-volumes", "streams",  "permissions", "operations"};

}  // namespace simulator::api_users
