// Certificates for a cluster: an authority, what it signs, and what is in them. All of it is text in PEM form.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace agent::cli {

struct KeyPair {
  std::string certificate;
  std::string key;  // ECDSA, P-256
};

struct NewAuthority {
  std::vector<std::pair<const char*, std::string>> subject;  // "O", "OU", ...; the common name is last, and apart
  std::string common_name;                                   // its serial number is added, so that no two are alike
  std::int64_t days = 0;
  std::vector<std::string> permitted_domains;  // empty: all
};
std::expected<KeyPair, std::string> make_authority(const NewAuthority& wanted);

struct NewCertificate {
  std::string common_name;
  std::int64_t days = 0;
  std::vector<std::string> dns_names;
  std::vector<std::string> ip_addresses;
};
/// For servers and clients alike. The error also says when the authority may not sign such names.
std::expected<KeyPair, std::string> make_certificate(const NewCertificate& wanted, const KeyPair& authority);

struct CertificateInfo {
  std::string serial_number;
  std::string issuer;   // its common name
  std::string subject;  // "CN=server.global.nomad,O=..."
  std::int64_t expires_unix = 0;
  std::vector<std::string> dns_names;
  std::vector<std::string> ip_addresses;
  std::vector<std::string> permitted_domains;
};
std::expected<CertificateInfo, std::string> read_certificate(std::string_view pem);

}  // namespace agent::cli
