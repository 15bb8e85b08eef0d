// JWT signature algorithms: EdDSA with Ed25519 (RFC 8037), RS, PS and ES (RFC 7518). Keys are DER-encoded, public keys
// as SubjectPublicKeyInfo.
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

/// A parsed private key. Reuse it, because parsing takes as long as signing.
class SigningKey {
 public:
  /// Returns nullopt if the input is not a private key of a supported type.
  static std::optional<SigningKey> read(std::string_view private_key);
  const PublicKey& public_part() const { return public_; }
  /// See the free function sign() below.
  std::string sign(std::string_view text) const;
  /// Signs with RS256, RS384 or RS512. Returns "" for another algorithm, or if this is not an RSA key.
  std::string sign_with_rsa(std::string_view algorithm, std::string_view text) const;

 private:
  std::string signature(std::string_view algorithm, std::string_view text) const;

  std::shared_ptr<evp_pkey_st> key_;
  PublicKey public_;
};

/// Returns the Ed25519 private key for a 32-byte seed.
std::string ed25519_key(std::string_view secret);

/// Returns nullopt if the input is not a private key of a supported type.
std::optional<PublicKey> public_key(std::string_view private_key);
std::optional<PublicKey> public_key_of_pem(std::string_view pem);

/// Returns "" if the key cannot be used for signing. Signatures must be deterministic, so ECDSA keys are supported only
/// for verification.
std::string sign(std::string_view private_key, std::string_view text);
/// Returns the MAC for HS256, HS384 or HS512, and "" for another algorithm.
std::string sign_with_secret(std::string_view algorithm, std::string_view secret, std::string_view text);
bool is_signature(const PublicKey& key, std::string_view text, std::string_view signature);
/// Verifies a third-party token, which may use an RSA key with any RSA algorithm. Returns false if the key type does
/// not match the algorithm.
bool is_signature_by(std::string_view algorithm, const PublicKey& key, std::string_view text,
                     std::string_view signature);
bool is_known_algorithm(std::string_view algorithm);

/// Converts a key to and from a JWK (RFC 7517). Returns nullopt for an unsupported key type.
std::optional<boost::json::object> to_jwk(const PublicKey& key, std::string_view key_id);
std::optional<PublicKey> from_jwk(const boost::json::object& jwk);

}  // namespace core::crypto
