// Builds requests to Vault's HTTP API and parses the responses.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/vault/config.hpp"

namespace core::vault {

/// `path` is the part after "/v1/", such as "secret/data/db". The caller assigns the work token.
world::CallHttp get(const Config& config, const Access& access, std::string_view path);
world::CallHttp put(const Config& config, const Access& access, std::string_view path, const boost::json::object& body);

/// Removes empty and "." components and resolves "..", as the Vault client does.
std::string cleaned_path(std::string_view path);
/// Percent-encodes a path, keeping its slashes.
std::string escaped_path(std::string_view path);

struct Failure {
  std::string text;  // a single-line message
  /// Vault rejected the request, so a retry would fail in the same way.
  bool is_refusal = false;
  std::uint16_t status = 0;
};
/// Returns nullopt if the request succeeded.
std::optional<Failure> failure_of(const world::HttpAnswered& answer);

/// Returns the JSON object in the response body, or an empty object if there is none.
boost::json::object object_of(const world::HttpAnswered& answer);

// Member accessors. They return empty, zero or false if the member is missing or has another type.
std::string text_in(const boost::json::object& object, std::string_view name);
std::int64_t number_in(const boost::json::object& object, std::string_view name);
bool truth_in(const boost::json::object& object, std::string_view name);
const boost::json::object& object_in(const boost::json::object& object, std::string_view name);
/// Converts a Vault duration in seconds, capped at 100 years.
Duration seconds_of(std::int64_t seconds);

}  // namespace core::vault
