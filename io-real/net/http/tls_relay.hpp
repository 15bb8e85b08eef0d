// Wraps a TLS connection in a plain socket, so that the WebSocket code needs only one Beast stream type. Each
// additional type would add seconds of compile time. Internal to this directory.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <boost/asio/generic/stream_protocol.hpp>

#include "io-real/net/tls_channel.hpp"

namespace io_real::net::http {

using PlainSocket = boost::asio::generic::stream_protocol::socket;

/// Returns a socket that is relayed through `tls` to `network` until either side closes. The handshake need not be
/// complete. The optional `failed` receives connection errors.
PlainSocket relay_tls(PlainSocket network, std::unique_ptr<TlsChannel> tls, std::function<void(std::string)> failed);

}  // namespace io_real::net::http
