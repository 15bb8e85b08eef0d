// What one side of TLS shows of itself, whom it trusts and what it speaks: read from files once, used by every new
// connection, and replaced as a whole when the files are read again.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/world/calls.hpp"

struct ssl_ctx_st;  // OpenSSL's SSL_CTX

namespace io_real::net {

using TlsContext = std::shared_ptr<ssl_ctx_st>;

/// The `tls` block of an agent, as far as it is about certificates and what is spoken.
struct TlsFiles {
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  std::string cipher_suites;  // Go's names with commas between; empty: the usual ones
  std::string min_version;    // "tls10" to "tls13"; empty: "tls12"
  bool prefer_server_cipher_suites = false;
};

/// Why these are no cipher suites or version that there are; empty: they are.
std::string check_cipher_suites(const std::string& cipher_suites);
std::string check_min_version(const std::string& version);

/// Until when the first certificate in the file is valid; not set: there is none to be read.
core::WallTime certificate_end(const std::string& cert_file);

/// What a server shows who connects to it. `asks`: who connects has to show a certificate of our authority.
/// Errors are Go's: "Failed to read CA file: open /etc/nomad/ca.pem: no such file or directory".
std::expected<TlsContext, std::string> server_context(const TlsFiles& files, bool asks);
/// Both sides of RPC. Here a certificate that is not to be trusted does not end the handshake: TlsChannel::problem()
/// tells of it, so that the other side can be told why it is refused.
std::expected<TlsContext, std::string> rpc_context(const TlsFiles& files);
/// Whoever calls a server over HTTPS.
std::expected<TlsContext, std::string> client_context(const core::world::ClientTls& tls);

/// Makes the context trust what trusted_authorities() gave.
void trust_authorities(ssl_ctx_st* context, const std::string& pem);

/// The name that the server's certificate has to be valid for: that of the settings, or else the host; empty where any
/// of a trusted authority will do, which the name "*" asks for.
std::string verified_name(const core::world::ClientTls& tls, const std::string& host);

/// What an agent speaks on its ports; null: no TLS.
struct AgentTls {
  TlsContext http;
  TlsContext rpc;
};

}  // namespace io_real::net
