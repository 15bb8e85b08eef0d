// Requests OAuth 2 access tokens for Google's APIs. access_token_of() reads the responses.
#pragma once

#include <optional>
#include <string>

#include "core/base/time.hpp"
#include "core/world/calls.hpp"

namespace core::cloud {

/// The path of the instance's own token, for metadata_request().
inline constexpr const char* gce_token_path = "service-accounts/default/token";

/// Builds the request for a token from a JSON credentials file: a service account's key, or the user credentials that
/// `gcloud auth application-default login` writes. Returns nullopt if the file is neither.
std::optional<world::CallHttp> google_token_request(const std::string& file, const std::string& scope, WallTime now);

}  // namespace core::cloud
