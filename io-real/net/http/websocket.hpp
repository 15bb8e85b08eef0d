// An API request that has been upgraded to a WebSocket. It takes over the socket from Connection. Internal to this
// directory.
//
// Flow control: core acknowledges each incoming message with an empty ApiStreamed, and reading pauses while too many
// are unacknowledged. This class acknowledges each outgoing message with an empty ApiReceived.
//
// A browser cannot set headers on a WebSocket. With `ws_handshake=true`, the WebSocket is accepted first, and the
// request is passed to core only after the first message, {"version": 1, "auth_token": "..."}, has supplied the token.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>

#include "io-real/net/connection_limit.hpp"
#include "io-real/net/http/connection.hpp"
#include "io-real/net/http/websocket_stream.hpp"

namespace io_real::net::http {

/// Returns true if the target is a route that runs a command in a task and has `ws_handshake=true`.
bool wants_token_handshake(std::string_view target);

class WebSocket : public std::enable_shared_from_this<WebSocket> {
 public:
  WebSocket(std::shared_ptr<HttpShop> shop, core::world::RequestId request,
            boost::asio::generic::stream_protocol::socket socket, ConnectionLimit::Place place);

  /// Completes the upgrade handshake. Names in `headers` are lowercase.
  void accept(const std::string& target, const std::map<std::string, std::string>& headers,
              std::optional<core::world::ApiRequested> after_handshake);
  /// Handles core's response to a request that used the token handshake. Any status other than 101 closes the
  /// WebSocket.
  void answer(const core::world::ApiAnswered& answered);
  void stream(core::world::ApiStreamed streamed);
  void stop();

 private:
  void read_handshake(core::world::ApiRequested request);
  void refuse(std::string_view why);
  void read();
  void write();
  void end();

  std::shared_ptr<HttpShop> shop_;
  core::world::RequestId request_;
  WebSocketStream stream_;
  ConnectionLimit::Place place_;
  boost::asio::steady_timer handshake_timer_;
  boost::beast::flat_buffer input_;
  int ahead_;  // messages that may still be delivered without an acknowledgement
  bool reading_ = false;
  std::deque<core::world::ApiStreamed> output_;
  bool writing_ = false;
  bool accepted_ = false;
  bool over_ = false;
};

}  // namespace io_real::net::http
