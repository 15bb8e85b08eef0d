// What Go's HTTP client does without being asked: it uses the proxy of the environment, names itself, and follows
// redirects.
#pragma once

#include <expected>
#include <string>

#include "agent/cli/streams.hpp"

namespace agent::cli {

/// The value of the header `User-Agent`.
std::string user_agent();

/// The proxy that HTTP_PROXY, HTTPS_PROXY and NO_PROXY give for the URL, or "".
std::string proxy_for(const Streams& io, const std::string& url);

/// Sends the call, and follows its redirects. `call` is left as it was last sent.
///
/// Unlike in Go, a redirect is an error if it leaves HTTPS, or if it would turn a write into a read: `job stop` would
/// then succeed and stop nothing. With `is_direct`, no proxy is used.
std::expected<io_real::net::http::HttpAnswer, std::string> web_request(const Streams& io,
                                                                       io_real::net::http::HttpCall& call,
                                                                       bool is_direct = false);

}  // namespace agent::cli
