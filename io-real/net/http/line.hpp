// A blocking connection, with or without TLS. Internal to this directory.
#pragma once

#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "io-real/net/tls_channel.hpp"

namespace io_real::net::http {

class Socket {
 public:
  explicit Socket(int fd) : fd_(fd) {}
  Socket(Socket&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  ~Socket() {
    if (fd_ >= 0) ::close(fd_);
  }
  int get() const { return fd_; }

 private:
  int fd_;
};

using Deadline = std::chrono::steady_clock::time_point;

/// Waits until `socket` is ready for `events`. Returns false if `deadline` passes first.
bool wait_for(int socket, short events, Deadline deadline);

class Line {
 public:
  explicit Line(Socket socket) : socket_(std::move(socket)) {}

  /// Performs the TLS handshake. Errors use Go's format: "tls: failed to verify certificate: x509: ...".
  std::expected<void, std::string> secure(const TlsContext& context, const std::string& server_name, Deadline deadline);
  /// Sends `bytes`. It is not an error if the peer closes the connection early, because its response can still be read.
  std::expected<void, std::string> send(std::string_view bytes, Deadline deadline);

  enum class Got { bytes, end, timeout };
  /// Waits for data and appends it to `into`.
  std::expected<Got, std::string> receive(std::string& into, Deadline deadline);

  /// The peer's certificates in PEM, or "" without TLS.
  std::string peer_chain() const { return tls_ != nullptr ? tls_->chain() : ""; }
  /// For poll(). Call receive() once before, because the handshake may have brought data along.
  int descriptor() const { return socket_.get(); }

 private:
  std::expected<void, std::string> send_raw(std::string_view bytes, Deadline deadline);

  Socket socket_;
  std::unique_ptr<TlsChannel> tls_;
  std::string early_;  // application data that arrived together with the last handshake message
};

/// Connects to the host through the proxy, whose URL is as in HttpCall.
std::expected<Line, std::string> dial_through(const std::string& proxy, const std::string& host, std::uint16_t port,
                                              Deadline deadline);

struct HttpCall;
/// Connects and sends the request. The response is left on the line.
std::expected<Line, std::string> send_request(const HttpCall& call, Deadline deadline);

}  // namespace io_real::net::http
