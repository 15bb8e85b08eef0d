// Decodes a driver's task and plugin configuration from JSON into structs annotated with Boost.Describe.
//
// Conversions follow Nomad: a number is accepted as a string, "true" as a bool, and a one-element list (as the API
// sends it) as a block.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/describe/type.hpp"

namespace core::drivers {

/// Decodes `config`, which must be an object or null, into the struct that `at` points to. Fields that `config` omits
/// keep their values. Errors name the invalid key.
std::expected<void, std::string> read_config(const describe::Type& type, const boost::json::value& config, void* at);

/// Validates an uninterpolated `config` like read_config(), but accepts `${...}` for any scalar.
std::expected<void, std::string> check_config(const describe::Type& type, const boost::json::value& config);

template <class T>
std::expected<T, std::string> read_config(const boost::json::value& config) {
  T out{};
  if (auto read = read_config(describe::type_of<T>(), config, &out); !read) return std::unexpected(read.error());
  return out;
}

/// Parses "true", "1", "T" and the other forms that Go accepts.
std::optional<bool> parse_bool(std::string_view text);

/// Returns true if `text` matches `pattern`, in which '*' matches any sequence of characters.
bool matches_glob(std::string_view pattern, std::string_view text);

/// Returns the error message for a missing required `key`.
std::string missing_argument(std::string_view key);

}  // namespace core::drivers
