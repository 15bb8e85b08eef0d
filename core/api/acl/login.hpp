// Validates an identity provider's claims and converts them to an ACL token. Internal to this folder.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "core/base/budget.hpp"
#include "core/model/acl.hpp"
#include "core/state/state.hpp"

namespace core::api {

/// The requirements that a JWT must meet.
struct ExpectedToken {
  std::vector<std::string> audiences;   // the "aud" claim must match one, unless the list is empty
  std::vector<std::string> issuers;     // the "iss" claim must match one, unless the list is empty
  std::vector<std::string> algorithms;  // defaults to RS256 if empty
  // Zero selects the default leeway, and a negative value disables it.
  Duration expiration_leeway{};
  Duration not_before_leeway{};
  Duration clock_skew_leeway{};
};
ExpectedToken expected_of(const model::AuthMethodConfig& config);

/// Verifies a JWT against `keys` and returns its claims. `keys` holds PEM strings or JWKS entries.
std::expected<boost::json::object, std::string> claims_of(std::string_view token, const boost::json::array& keys,
                                                          const ExpectedToken& expected, WallTime now);

/// Checks that an ID token is meant for this client (OpenID Connect Core 3.1.3.7, steps 3 to 5). Returns an error or an
/// empty string.
std::string why_not_for_client(const boost::json::object& claims, const std::string& client_id);

/// Maps claims to the form used by selectors and bind names: {"value": {"name": "ada"}, "list": {"teams": ["ops"]}}.
std::expected<boost::json::object, std::string> mapped(const boost::json::object& given,
                                                       const model::AuthMethodConfig& config);

/// Replaces each variable in `text`, such as "${value.name}", with its value. Fails on an unknown variable or an
/// unclosed "${".
std::expected<std::string, std::string> filled_in(std::string_view text,
                                                  const std::map<std::string, std::string>& values);

/// Builds a token, without IDs, by applying the method's binding rules to the mapped claims.
std::expected<model::AclToken, std::string> token_by_rules(const state::State& state, const model::AuthMethod& method,
                                                           const boost::json::object& mapped, WallTime now,
                                                           base::Budget& budget);

}  // namespace core::api
