// Client-side TLS: trusted CAs and the client certificate. Internal to this directory.
#pragma once

#include <expected>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/ssl/context.hpp>

#include "core/world/calls.hpp"

namespace io_real::net::http {

/// Caches TLS contexts until their files change, because creating one may require parsing about a hundred system CA
/// certificates.
class TlsContexts {
 public:
  using Context = std::shared_ptr<boost::asio::ssl::context>;
  /// Returns the context, or an error such as "open /etc/consul/ca.pem: no such file or directory".
  std::expected<Context, std::string> of(const core::world::ClientTls& tls);

 private:
  std::map<std::string, Context> by_files_;
};

/// Returns Go's error message if the peer's certificate was rejected. In all other cases, returns the `otherwise`
/// argument.
std::string refused_certificate(const SSL* connection, const std::string& server_name, const std::string& otherwise);

}  // namespace io_real::net::http
