#include "io-real/net/http/tls.hpp"

#include <cerrno>
#include <system_error>

#include "io-real/net/authorities.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/net/tls_channel.hpp"
#include "io-real/net/tls_context.hpp"

namespace io_real::net::http {

namespace ssl = boost::asio::ssl;
using ErrorCode = boost::system::error_code;

namespace {

constexpr std::size_t max_contexts = 64;

/// The cache key includes the modification time, so that a renewed certificate is reloaded.
std::string file_key(const std::string& path) {
  if (path.empty()) return "\n";
  std::error_code error;
  const auto changed = std::filesystem::last_write_time(path, error);
  return path + "\n" + (error ? "" : std::to_string(changed.time_since_epoch().count())) + "\n";
}

std::string cannot_read(const std::string& path, const ErrorCode& error) {
  std::error_code missing;
  if (!std::filesystem::exists(path, missing)) return "open " + path + ": " + go_error(ENOENT);
  return "tls: " + path + ": " + error.message();
}

}  // namespace

std::expected<TlsContexts::Context, std::string> TlsContexts::of(const core::world::ClientTls& tls) {
  const auto authorities = trusted_authorities(tls);
  if (!authorities) return std::unexpected(authorities.error());
  const std::string key =
      file_key(tls.cert_file) + file_key(tls.key_file) + (tls.skip_verify ? "any" : "") + *authorities;
  if (const auto known = by_files_.find(key); known != by_files_.end()) return known->second;
  auto context = std::make_shared<ssl::context>(ssl::context::tls_client);
  ErrorCode error;
  std::string unreadable;
  const auto read = [&](const std::string& path, auto reader) {
    if (path.empty() || !unreadable.empty()) return;
    reader();
    if (error) unreadable = cannot_read(path, error);
  };
  context->set_options(ssl::context::no_tlsv1 | ssl::context::no_tlsv1_1, error);
  read(tls.cert_file, [&] { context->use_certificate_chain_file(tls.cert_file, error); });
  read(tls.key_file, [&] { context->use_private_key_file(tls.key_file, ssl::context::pem, error); });
  if (!unreadable.empty()) return std::unexpected(std::move(unreadable));
  trust_authorities(context->native_handle(), *authorities);
  context->set_verify_mode(tls.skip_verify ? ssl::verify_none : ssl::verify_peer, error);
  if (by_files_.size() >= max_contexts) by_files_.clear();
  by_files_.emplace(key, context);
  return context;
}

std::string refused_certificate(const SSL* connection, const std::string& server_name, const std::string& otherwise) {
  std::string problem = certificate_problem(::SSL_get_verify_result(connection), server_name);
  return problem.empty() ? otherwise : problem;
}

}  // namespace io_real::net::http
