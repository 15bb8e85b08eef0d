// The one issuer of private keys and X.509 certificates, in the same PEM formats as Go. The output is deterministic,
// because all randomness is derived from a secret that the caller provides.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.hpp"

namespace core::crypto {

enum class KeyKind { rsa_2048, rsa_4096, ecdsa, ed25519 };

/// `secret` must be 32 unpredictable bytes.
std::string generate_key(KeyKind kind, std::string_view secret);
bool is_private_key(std::string_view pem);
bool is_certificate(std::string_view pem);

struct CertificateRequest {
  std::string common_name;
  std::vector<std::string> ip_addresses;  // 4 or 16 bytes each
  std::vector<std::string> dns_names;
  WallTime not_before, not_after;
  bool is_authority = false;
  std::string key;                                             // the subject's private key, in PEM
  std::string signer_certificate, signer_key;                  // PEM; both empty for a self-signed certificate
  std::string secret;                                          // seeds the serial number and the signature
  std::string public_key{};                                    // DER; takes the place of `key`
  std::vector<std::pair<std::string, std::string>> subject{};  // fields before the common name, such as "OU"
  std::vector<std::string> permitted_domains{};                // of a CA; empty permits all
  bool is_for_agents = false;      // selects the extensions of Nomad's certificates instead of Sprig's
  std::chrono::days extra_days{};  // added to `not_after`, which cannot pass the year 2262
};
/// Issues a certificate that is valid for both server and client authentication.
std::expected<std::string, std::string> issue_certificate(const CertificateRequest& request);
/// The serial number, in decimal, of a certificate that is issued with this secret.
std::string serial_number(std::string_view secret);

struct Subject {
  std::string public_key;  // DER
  std::string common_name;
  std::string unit;            // "OU"
  std::string organization{};  // "O"
};
/// Reads the first certificate, without verifying it.
std::optional<Subject> subject_of(std::string_view pem);
/// The IP addresses that the first certificate names, in order, with 4 or 16 bytes each.
std::vector<std::string> ip_addresses_of(std::string_view pem);
/// Whether the certificate is signed by its own key, which proves that its author has that key.
bool is_self_signed(std::string_view pem);
/// Verifies a certificate, followed by its intermediates, against trusted CAs. Dates are checked only if `at` is set.
/// Returns OpenSSL's reason, or "" for a valid chain.
std::string chain_problem(std::string_view chain, std::string_view authorities, WallTime at = {});

}  // namespace core::crypto
