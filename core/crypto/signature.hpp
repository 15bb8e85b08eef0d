// Signatures as JSON web tokens have them: EdDSA with Ed25519 (RFC 8037), RS, PS and ES (RFC 7518). Keys are in
// DER, public ones as SubjectPublicKeyInfo.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

struct evp_pkey_st;

namespace core::crypto {

struct PublicKey {
  std::string algorithm;  // EdDSA, RS256 (any RSA key), ES256, ES384, ES512
  std::string der;
  friend bool operator==(const PublicKey&, const PublicKey&) = default;
};

/// A private key, parsed. That takes as long as a signature.
class SigningKey {
 public:
  /// Nothing: it is no private key, or of another kind.
  static std::optional<SigningKey> read(std::string_view private_key);
  const PublicKey& public_part() const { return public_; }
  /// As sign() below.
  std::string sign(std::string_view text) const;

 private:
  std::shared_ptr<evp_pkey_st> key_;
  PublicKey public_;
};

/// The private Ed25519 key that these 32 bytes are.
std::string ed25519_key(std::string_view secret);

/// Nothing: it is no private key, or of another kind.
std::optional<PublicKey> public_key(std::string_view private_key);
std::optional<PublicKey> public_key_of_pem(std::string_view pem);

/// Empty: it is no private key that signs. The same text has the same signature, always; so ES256 is only verified.
std::string sign(std::string_view private_key, std::string_view text);
bool is_signature(const PublicKey& key, std::string_view text, std::string_view signature);
/// For tokens of others, who may use an RSA key with any of its algorithms. False if the key is of another kind.
bool is_signature_by(std::string_view algorithm, const PublicKey& key, std::string_view text,
                     std::string_view signature);
bool is_known_algorithm(std::string_view algorithm);

/// A key as a member of a JSON web key set (RFC 7517), and back. Nothing: the key is none of these kinds.
std::optional<boost::json::object> to_jwk(const PublicKey& key, std::string_view key_id);
std::optional<PublicKey> from_jwk(const boost::json::object& jwk);

}  // namespace core::crypto
