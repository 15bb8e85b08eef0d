// Logins: what another has said of a user becomes a token of ours. The folder's own.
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

/// What a token has to say of itself, whoever made it.
struct ExpectedToken {
  std::vector<std::string> audiences;   // one of them; empty: any
  std::vector<std::string> issuers;     // the same
  std::vector<std::string> algorithms;  // empty: RS256
  // Zero: as other programs have them by default. Negative: none.
  Duration expiration_leeway{};
  Duration not_before_leeway{};
  Duration clock_skew_leeway{};
};
ExpectedToken expected_of(const model::AuthMethodConfig& config);

/// The claims of a JSON web token that one of these keys has signed. `keys`: PEM texts, or the members of a key set.
std::expected<boost::json::object, std::string> claims_of(std::string_view token, const boost::json::array& keys,
                                                          const ExpectedToken& expected, WallTime now);

/// Why an ID token is not meant for this client (OpenID Connect Core 3.1.3.7, steps 3 to 5). Empty: it is.
std::string why_not_for_client(const boost::json::object& claims, const std::string& client_id);

/// Claims as selectors and names see them: {"value": {"name": "ada"}, "list": {"teams": ["ops"]}}.
std::expected<boost::json::object, std::string> mapped(const boost::json::object& given,
                                                       const model::AuthMethodConfig& config);

/// Puts values of the claims into "${value.name}". The error names what there is none of.
std::expected<std::string, std::string> filled_in(std::string_view text,
                                                  const std::map<std::string, std::string>& values);

/// The token that whoever has these mapped claims gets by the binding rules of the method, but for its IDs.
std::expected<model::AclToken, std::string> token_by_rules(const state::State& state, const model::AuthMethod& method,
                                                           const boost::json::object& mapped, WallTime now,
                                                           base::Budget& budget);

}  // namespace core::api
