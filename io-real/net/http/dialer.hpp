// Connects to a host and port, or to a Unix socket. The folder's own.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

namespace io_real::net::http {

class Dialer : public std::enable_shared_from_this<Dialer> {
 public:
  using Socket = boost::asio::generic::stream_protocol::socket;
  /// Called once: connected, or why not, in Go's words ("dial tcp 10.0.0.5:80: connect: connection refused").
  using Done = std::function<void(std::string error)>;

  Dialer(boost::asio::io_context& loop, Done done) : loop_(loop), socket_(loop), timer_(loop), done_(std::move(done)) {}

  /// The addresses of a name are tried in turn. Each but the last gets its share of `timeout` (zero: 20 s), so that one
  /// that drops packets does not hide the others. Ending the last attempt is the caller's job.
  void dial(const std::string& host, std::uint16_t port, std::chrono::nanoseconds timeout = {});
  void dial_unix(const std::string& path);
  /// Nothing more is told.
  void stop();
  /// How far it has come, for whoever runs out of patience with it.
  std::string timed_out() const;
  Socket& socket() { return socket_; }

 private:
  using Endpoint = Socket::endpoint_type;
  void connect(std::size_t which);
  void end(std::string error);

  boost::asio::io_context& loop_;
  Socket socket_;
  boost::asio::steady_timer timer_;  // of the attempt at one address
  std::chrono::nanoseconds timeout_{};
  std::size_t trying_ = 0;
  Done done_;
  std::vector<Endpoint> endpoints_;
  std::vector<std::string> names_;  // of them, "tcp 10.0.0.5:80"
  std::string first_error_;
  std::string doing_ = "dial tcp";
};

}  // namespace io_real::net::http
