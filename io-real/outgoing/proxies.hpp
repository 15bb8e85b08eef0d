// Which proxy a URL is reached by, as Go's HTTP client decides it.
#pragma once

#include <string>

namespace io_real::outgoing {

struct Proxies {
  std::string http;
  std::string https;
  /// Separated by commas: "*", addresses, networks, and names with their subdomains (".example.com": only those).
  /// An address or a name may have a port.
  std::string exceptions;

  /// HTTP_PROXY, HTTPS_PROXY and NO_PROXY, or else the same in lower case.
  static Proxies from_environment();
  /// Empty: the URL is reached directly, as one of this machine always is.
  std::string of(const std::string& url) const;
};

/// Whether the URL's host is "localhost" or a loopback address.
bool is_on_this_machine(const std::string& url);

}  // namespace io_real::outgoing
