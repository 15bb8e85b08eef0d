// TLS contexts: certificate, trusted CAs and protocol settings. A context is loaded from files, shared by new
// connections, and replaced on reload.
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

/// The certificate and protocol settings of the agent's `tls` block.
struct TlsFiles {
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  std::string cipher_suites;  // comma-separated names as spelled in Go; if empty, the defaults apply
  std::string min_version;    // "tls10" to "tls13"; defaults to "tls12" if empty
  bool prefer_server_cipher_suites = false;
};

/// These return an error for an unsupported cipher suite or version, and "" otherwise.
std::string check_cipher_suites(const std::string& cipher_suites);
std::string check_min_version(const std::string& version);

/// Returns the expiry time of the first certificate in the file, or an unset time if it cannot be read.
core::WallTime certificate_end(const std::string& cert_file);

/// Creates a server context. If `asks` is true, clients must present a certificate signed by the configured CA. Errors
/// use Go's format: "Failed to read CA file: open /etc/nomad/ca.pem: no such file or directory".
std::expected<TlsContext, std::string> server_context(const TlsFiles& files, bool asks);
/// Creates the context for both sides of RPC. An untrusted certificate does not abort the handshake.
/// TlsChannel::problem() reports it, so that the reason can be sent to the peer.
std::expected<TlsContext, std::string> rpc_context(const TlsFiles& files);
/// Creates the context for an HTTPS client.
std::expected<TlsContext, std::string> client_context(const core::world::ClientTls& tls);

/// Adds the result of trusted_authorities() to the context's trust store.
void trust_authorities(ssl_ctx_st* context, const std::string& pem);

/// Returns the name that the server's certificate must match: the configured name, or else `host`. Returns "" if the
/// configured name is "*", which accepts any certificate signed by a trusted CA.
std::string verified_name(const core::world::ClientTls& tls, const std::string& host);

/// Replaces the certificate of a context for new connections. The chain is PEM, and for the same key. Returns false if
/// OpenSSL refuses it. Call it on the thread that makes those connections.
bool use_certificate(const TlsContext& context, const std::string& chain);

/// The TLS contexts of the agent's HTTP and RPC ports. A port with a null context does not use TLS.
struct AgentTls {
  TlsContext http;
  TlsContext rpc;
};

}  // namespace io_real::net
