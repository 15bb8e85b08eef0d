// Helpers for cloud providers: building requests, and reading JSON responses in which any field may be missing.
#pragma once

#include <expected>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "core/world/calls.hpp"

namespace core::cloud {

inline constexpr const char* link_local_metadata = "http://169.254.169.254";

using Headers = std::map<std::string, std::vector<std::string>>;
/// The body of a successful response, or an error message.
using Text = std::expected<std::string, std::string>;
using Environment = std::map<std::string, std::string>;

/// Returns "" if the variable is not set.
std::string variable(const Environment& environment, const std::string& name);

world::CallHttp api_get(std::string url, const std::string& bearer_token);
world::CallHttp form_post(std::string url, const std::map<std::string, std::string>& fields);
/// Uses a short timeout, because the metadata service is unreachable outside a cloud.
world::CallHttp metadata_get(std::string url, Headers headers);

std::expected<boost::json::value, std::string> json_of(const Text& answer);
/// Returns the `access_token` field of an OAuth 2 response.
Text access_token_of(const Text& answer);

/// Looks up a JSON pointer such as "/properties/name". The result is empty if the value is missing or has another type.
std::string text_at(const boost::json::value& value, std::string_view pointer);
std::span<const boost::json::value> list_at(const boost::json::value& value, std::string_view pointer);
const boost::json::object& object_at(const boost::json::value& value, std::string_view pointer);

}  // namespace core::cloud
