// Requests to Vault's HTTP API and what its answers say.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/vault/config.hpp"

namespace core::vault {

/// `path` is what comes after "/v1/": "secret/data/db", "auth/token/renew-self". Its sender numbers it.
world::CallHttp get(const Config& config, const Access& access, std::string_view path);
world::CallHttp put(const Config& config, const Access& access, std::string_view path, const boost::json::object& body);

/// Without empty parts and ".", and with ".." resolved, as Vault's own client sends it.
std::string cleaned_path(std::string_view path);
/// A path with what has a meaning in URLs written as %XX; its slashes stay.
std::string escaped_path(std::string_view path);

struct Failure {
  std::string text;  // in one line
  /// Vault has understood, and said no: the same request gets the same answer.
  bool is_refusal = false;
  std::uint16_t status = 0;
};
/// Nothing: it is a good answer.
std::optional<Failure> failure_of(const world::HttpAnswered& answer);

/// The JSON object that an answer holds; an empty one where there is none.
boost::json::object object_of(const world::HttpAnswered& answer);

// Members by name; empty, zero or false where there is none of that kind.
std::string text_in(const boost::json::object& object, std::string_view name);
std::int64_t number_in(const boost::json::object& object, std::string_view name);
bool truth_in(const boost::json::object& object, std::string_view name);
const boost::json::object& object_in(const boost::json::object& object, std::string_view name);
/// Vault gives times in seconds. No longer than a century.
Duration seconds_of(std::int64_t seconds);

}  // namespace core::vault
