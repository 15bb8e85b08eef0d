// The stream and handler types of the WebSocket client and server. Both use the same types, because each additional
// Beast instantiation would add seconds of compile time. Internal to this directory.
#pragma once

#include <cstddef>
#include <functional>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/websocket/stream.hpp>

namespace io_real::net::http {

using WebSocketStream = boost::beast::websocket::stream<boost::asio::generic::stream_protocol::socket>;
/// The completion handler for reading or writing a message.
using WebSocketDone = std::function<void(const boost::beast::error_code& error, std::size_t bytes)>;

}  // namespace io_real::net::http
