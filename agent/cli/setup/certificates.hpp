// Creates and inspects CA and agent certificates in PEM format.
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
  std::string key;  // an ECDSA P-256 private key
};

struct NewAuthority {
  // Subject fields, such as "O" and "OU", with their values. common_name is added after them.
  std::vector<std::pair<const char*, std::string>> subject;
  std::string common_name;  // the serial number is appended to make it unique
  std::int64_t days = 0;
  std::vector<std::string> permitted_domains;  // an empty list permits all domains
};
std::expected<KeyPair, std::string> make_authority(const NewAuthority& wanted);

struct NewCertificate {
  std::string common_name;
  std::int64_t days = 0;
  std::vector<std::string> dns_names;
  std::vector<std::string> ip_addresses;
};
/// Creates a certificate signed by `authority`. Fails if the input is invalid or the CA's name constraints forbid one
/// of the names.
std::expected<KeyPair, std::string> make_certificate(const NewCertificate& wanted, const KeyPair& authority);

struct CertificateInfo {
  std::string serial_number;
  std::string issuer;   // the issuer's common name
  std::string subject;  // for example, "CN=server.global.nomad,O=..."
  std::int64_t expires_unix = 0;
  std::vector<std::string> dns_names;
  std::vector<std::string> ip_addresses;
  std::vector<std::string> permitted_domains;
};
std::expected<CertificateInfo, std::string> read_certificate(std::string_view pem);

/// Returns 32 unpredictable bytes.
std::string random_secret();

}  // namespace agent::cli
