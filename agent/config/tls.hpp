// Validates the `tls` block and converts it for io-real and core.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "core/world/net.hpp"
#include "io-real/net/tls_context.hpp"

namespace agent::config {

/// Returns the block's validation errors, without reading the certificate files.
std::vector<std::string> check_tls(const TlsConfig& tls);

core::world::RpcTls rpc_tls(const TlsConfig& tls);

/// Reads the certificates. An error names the affected listener and the file.
std::expected<io_real::net::AgentTls, std::string> read_tls(const TlsConfig& tls);

/// Returns the expiry time of the agent's certificate, or an unset time if it has none.
core::WallTime certificate_end(const TlsConfig& tls);

/// Returns the TLS settings for calling this agent's own API locally.
core::world::ClientTls own_client(const TlsConfig& tls);

}  // namespace agent::config
