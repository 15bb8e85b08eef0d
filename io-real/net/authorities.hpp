// Loads the trusted CA certificates for OpenSSL and libcurl. Those libraries find certificates in a directory only by
// hashed file names, whereas this code reads every file, like Go.
#pragma once

#include <expected>
#include <string>

#include "core/world/calls.hpp"

namespace io_real::net {

/// Returns the certificates from `ca_file`, `ca_path` (recursively) and `ca_pem` as one PEM string. Files in the
/// directory that contain no certificate are skipped. If none of the three is set, uses SSL_CERT_DIR and the system
/// bundle. An empty result means that the TLS library's default applies.
///
/// The result is cached until a file changes. Errors look like "open /etc/consul/ca.pem: no such file or directory".
std::expected<std::string, std::string> trusted_authorities(const core::world::ClientTls& tls);

}  // namespace io_real::net
