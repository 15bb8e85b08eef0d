#include "agent/config/tls.hpp"

#include <utility>

namespace agent::config {

std::vector<std::string> check_tls(const TlsConfig& tls) {
  std::vector<std::string> out;
  for (std::string why :
       {io_real::net::check_cipher_suites(tls.tls_cipher_suites), io_real::net::check_min_version(tls.tls_min_version)})
    if (!why.empty()) out.push_back("tls: " + std::move(why));
  if (!tls.http && !tls.rpc) return out;
  if (tls.cert_file.empty() || tls.key_file.empty())
    out.emplace_back("tls.http and tls.rpc require a certificate and its key: set tls.cert_file and tls.key_file");
  if (tls.ca_file.empty() && (tls.rpc || tls.verify_https_client))
    out.emplace_back("tls.rpc and tls.verify_https_client require a CA certificate: set tls.ca_file");
  return out;
}

core::world::RpcTls rpc_tls(const TlsConfig& tls) {
  return {.enabled = tls.rpc, .upgrade = tls.rpc && tls.rpc_upgrade_mode, .verify_names = tls.verify_server_hostname};
}

std::expected<io_real::net::AgentTls, std::string> read_tls(const TlsConfig& tls) {
  const io_real::net::TlsFiles files{.ca_file = tls.ca_file,
                                     .cert_file = tls.cert_file,
                                     .key_file = tls.key_file,
                                     .cipher_suites = tls.tls_cipher_suites,
                                     .min_version = tls.tls_min_version,
                                     .prefer_server_cipher_suites = tls.tls_prefer_server_cipher_suites};
  io_real::net::AgentTls out;
  if (tls.http) {
    auto context = io_real::net::server_context(files, tls.verify_https_client);
    if (!context) return std::unexpected("failed to initialize HTTP server TLS configuration: " + context.error());
    out.http = std::move(*context);
  }
  if (tls.rpc) {
    auto context = io_real::net::rpc_context(files);
    if (!context) return std::unexpected("failed to initialize RPC TLS configuration: " + context.error());
    out.rpc = std::move(*context);
  }
  return out;
}

core::WallTime certificate_end(const TlsConfig& tls) {
  return tls.http || tls.rpc ? io_real::net::certificate_end(tls.cert_file) : core::WallTime{};
}

core::world::ClientTls own_client(const TlsConfig& tls) {
  return {.ca_file = tls.ca_file,
          .ca_path = {},
          .cert_file = tls.cert_file,
          .key_file = tls.key_file,
          .server_name = {},
          .skip_verify = false};
}

}  // namespace agent::config
