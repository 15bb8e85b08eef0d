// The CLI's WebSocket client. It runs one session until the server closes it.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/world/calls.hpp"

namespace io_real::net::http {

struct WebSocketCall {
  /// Can be called from any thread. Blocks while the send queue is full, except in `opened` and `at_intervals`.
  using Send = std::function<void(std::string message)>;

  std::string url;             // such as "http://127.0.0.1:4646/v1/..."
  std::string unix_socket;     // if set, this socket path is dialled instead of the URL's host
  core::world::ClientTls tls;  // used if the URL's scheme is https
  std::map<std::string, std::string> headers;
  std::function<void(Send)> opened;
  /// Called on a thread of its own, one message at a time. Sending goes on while it blocks.
  std::function<void(std::string_view message)> on_message;
  /// Called periodically, for example to poll the terminal size. Returning false ends the session.
  std::function<bool()> at_intervals;
  std::chrono::milliseconds interval{200};
  std::string proxy{};  // as in HttpCall
};

/// The close status. Code 1000 is a normal closure.
struct WebSocketClosed {
  std::uint16_t code = 1000;
  std::string reason;
};

/// Blocks until the WebSocket is closed. An error is in Go's format, or contains the response of a server that refused
/// the upgrade.
std::expected<WebSocketClosed, std::string> talk(WebSocketCall call);

}  // namespace io_real::net::http
