// JSON Web Tokens (RFC 7519) in compact form: "header.claims.signature", with each part in base64url.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/crypto/signature.hpp"

namespace core::crypto {

/// Longer tokens are rejected.
inline constexpr std::size_t longest_token = 16 * 1024;

/// Returns "" if the key cannot be used for signing.
std::string sign_token(std::string_view private_key, std::string_view key_id, const boost::json::object& claims);
std::string sign_token(const SigningKey& key, std::string_view key_id, const boost::json::object& claims);

/// A parsed but unverified token. Before trusting it, call is_signed_by and check its validity period and audience.
struct Token {
  std::string algorithm;
  std::string key_id;
  boost::json::object claims;
  std::string signed_text;
  std::string signature;
};
/// Returns nullopt if the text is not a well-formed JWT.
std::optional<Token> parse_token(std::string_view text);
/// Verifies with the key's algorithm. The token's header cannot select a different one.
bool is_signed_by(const Token& token, const PublicKey& key);

}  // namespace core::crypto
