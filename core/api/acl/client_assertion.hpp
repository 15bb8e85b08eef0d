// Client assertions (RFC 7523): JWTs with which the servers authenticate to an OIDC provider instead of sending the
// client secret. Internal to this folder.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/call.hpp"
#include "core/model/acl.hpp"

namespace core::api {

inline constexpr std::string_view client_assertion_type = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";

/// Fills in the audience, the algorithm and the key ID header, where the assertion leaves them out.
void add_assertion_defaults(model::AuthMethodConfig& config);

/// These functions require `config.oidc_client_assertion`. This one returns a mistake in its fields, or "".
std::string assertion_mistake(const model::AuthMethodConfig& config);

/// Checks that the key and the certificate can be used now. Returns a step that reads a file, an answer with status
/// 400, or nullopt if they can.
std::optional<Outcome> check_assertion_key(const Call& call, const model::AuthMethodConfig& config);

/// Returns a new assertion. The error is a further step or an answer. The route must run on the event loop.
std::expected<std::string, Outcome> sign_assertion(Call& call, const model::AuthMethodConfig& config);

}  // namespace core::api
