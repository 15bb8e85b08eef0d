// The certificate authorities that one side of TLS trusts. OpenSSL and libcurl both get them from here, because by
// themselves they find a certificate in a folder only under a hashed name. Go reads every file, and so does this.
#pragma once

#include <expected>
#include <string>

#include "core/world/calls.hpp"

namespace io_real::net {

/// The certificates of `ca_file`, of all files in and below `ca_path`, and of `ca_pem`, as one PEM text. Files of the
/// folder that hold no certificate are skipped. If none of the three is set, they are those of the folders in
/// SSL_CERT_DIR and of the system's bundle. Empty: the TLS library's own default applies.
///
/// Files are parsed again only when one has changed. An error: "open /etc/consul/ca.pem: no such file or directory".
std::expected<std::string, std::string> trusted_authorities(const core::world::ClientTls& tls);

}  // namespace io_real::net
