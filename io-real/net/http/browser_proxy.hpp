// A proxy on the loopback address that lends the command line's token and certificate to one user's browser.
//
// A request is forwarded only if all of this holds:
//  - The kernel says that its socket belongs to this user. Other users can see the key in a command line, and a cookie
//    is also sent to their ports.
//  - It has the key. Tasks may run as the same user.
//  - It names a loopback host, and the browser does not say that another origin has sent it.
#pragma once

#include <functional>
#include <string>

#include "io-real/net/http/http_client.hpp"

namespace io_real::net::http {

struct BrowserProxy {
  HttpCall agent;          // its `url` has no path, and its `headers` are the credentials
  std::uint16_t port = 0;  // 0: any
  std::string first_page;  // path and query
  /// If set, returns the `url` for the next request. It is called from several threads.
  std::function<std::string()> choose_agent{};
};

/// Calls `listening` with the URL to open, on another thread, and serves until the process ends. Returns only errors.
std::string serve_browser(const BrowserProxy& proxy, const std::function<void(const std::string&)>& listening);

}  // namespace io_real::net::http
