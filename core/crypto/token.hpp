// JSON web tokens (RFC 7519) in their compact form: "head.claims.signature", each in base64url.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/crypto/signature.hpp"

namespace core::crypto {

/// Longer ones are none.
inline constexpr std::size_t longest_token = 16 * 1024;

/// Empty: the key does not sign.
std::string sign_token(std::string_view private_key, std::string_view key_id, const boost::json::object& claims);
std::string sign_token(const SigningKey& key, std::string_view key_id, const boost::json::object& claims);

/// A token as it was given: who is to believe it asks is_signed_by, and looks at its times and its audience.
struct Token {
  std::string algorithm;
  std::string key_id;
  boost::json::object claims;
  std::string signed_text;
  std::string signature;
};
/// Nothing: it is none.
std::optional<Token> parse_token(std::string_view text);
/// Of the algorithm that the key is for, whatever the token says of itself.
bool is_signed_by(const Token& token, const PublicKey& key);

}  // namespace core::crypto
