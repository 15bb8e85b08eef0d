// What the connections of one HTTP server share, and the limits that they count against together.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "io-real/net/http/http_server.hpp"
#include "io-real/net/http/request_reader.hpp"
#include "io-real/net/request_rate.hpp"
#include "io-real/net/tls_channel.hpp"

namespace io_real::net::http {

class Connection;
class WebSocket;

/// Nomad's words.
inline constexpr const char* too_many_connections =
    "Your IP is issuing too many concurrent connections, please rate limit your calls\n";

/// Whoever is at the other end.
struct Peer {
  core::Address address;
  bool is_task = false;      // at its socket, which speaks no TLS
  bool is_here = false;      // on this machine
  bool health_only = false;  // past the limit: only health checks are answered
};

/// One connection's part of the bytes that HttpShop counts.
struct BodyShare {
  std::size_t bytes = 0;
  bool is_large = false;  // which of the two counts has them
};

/// What the connections of one server share.
struct HttpShop {
  Report report;
  HttpLimits limits;
  std::map<std::string, std::string> response_headers;
  StaticFiles files;
  RequestRate rate{0};
  core::Instant told_of_limits{};
  std::size_t body_bytes = 0;        // of requests that are not answered yet
  std::size_t large_body_bytes = 0;  // of those for HttpLimits::large_body, which are not among them
  TlsContext tls;                    // of new connections; null: they are plain
  core::world::RequestId last_request;
  std::map<core::world::RequestId, std::shared_ptr<Connection>> waiting;  // requests core has not answered in full
  std::map<core::world::RequestId, std::shared_ptr<WebSocket>> web_sockets;
  std::map<Connection*, std::weak_ptr<Connection>> connections;
  std::deque<std::weak_ptr<Connection>> slicing;  // those that wait for their turn to send a slice of a long body
  bool stopping = false;
  std::array<char, 64 * 1024> buffer;  // one for all: an idle connection costs no memory

  /// Counts a request. Returns why its sender has sent too many, or an empty string.
  std::string too_many(const Peer& peer, const HttpRequest& request);
  /// Changes a share to `bytes`. Returns false if all bodies together are then too much.
  bool hold(BodyShare& share, std::size_t bytes);
};

}  // namespace io_real::net::http
