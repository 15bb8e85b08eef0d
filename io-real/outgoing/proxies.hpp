// Selects the proxy for a URL with the same rules as Go's HTTP client.
#pragma once

#include <string>

namespace io_real::outgoing {

struct Proxies {
  std::string http;
  std::string https;
  /// The destinations that bypass the proxy (NO_PROXY), as a comma-separated list of "*", addresses, networks and
  /// domains. A domain includes its subdomains; ".example.com" matches only subdomains. Addresses and domains may have
  /// a port.
  std::string exceptions;

  /// Reads HTTP_PROXY, HTTPS_PROXY and NO_PROXY, falling back to the lowercase names.
  static Proxies from_environment();
  /// Returns the proxy, or "" for a direct connection. Loopback URLs are never proxied.
  std::string of(const std::string& url) const;
};

/// Whether the URL's host is "localhost" or a loopback address.
bool is_on_this_machine(const std::string& url);

}  // namespace io_real::outgoing
