// Reaches a host through an HTTP proxy or a SOCKS5 proxy (RFC 1928, RFC 1929). Internal to this directory.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>

#include "io-real/net/http/line.hpp"

namespace io_real::net::http {

struct ForwardProxy {
  bool is_socks = false;
  std::string host;
  std::string port;
  std::optional<std::string> user;
  std::string password;

  /// Takes "[http://|socks5://][USER:PASSWORD@]HOST[:PORT]". An error does not repeat the password.
  static std::expected<ForwardProxy, std::string> parse(const std::string& url);
  /// The line `Proxy-Authorization` with its line end, or "".
  std::string authorization() const;
};

/// `line` is connected to the proxy, and afterwards to `host`. The proxy resolves the name.
std::expected<void, std::string> open_tunnel(Line& line, const ForwardProxy& proxy, const std::string& host,
                                             std::uint16_t port, Deadline deadline);

}  // namespace io_real::net::http
