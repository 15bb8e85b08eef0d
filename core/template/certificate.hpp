// Generates private keys and X.509 certificates in the same PEM formats as Go. The output is deterministic, because all
// randomness is derived from a secret that the caller provides.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace core::templates {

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
  std::string key;                             // the subject's private key, in PEM
  std::string signer_certificate, signer_key;  // PEM; both empty for a self-signed certificate
  std::string secret;                          // seeds the serial number and the signature
};
/// Issues a certificate that is valid for both server and client authentication.
std::expected<std::string, std::string> issue_certificate(const CertificateRequest& request);

}  // namespace core::templates
