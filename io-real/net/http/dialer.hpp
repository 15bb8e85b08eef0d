// Connects to a host and port, or to a Unix socket. Internal to this directory.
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
  /// Called once, with "" or an error in Go's format ("dial tcp 10.0.0.5:80: connect: connection refused").
  using Done = std::function<void(std::string error)>;

  Dialer(boost::asio::io_context& loop, Done done) : loop_(loop), socket_(loop), timer_(loop), done_(std::move(done)) {}

  /// Tries the host's addresses in order. Every attempt except the last is limited to a share of `timeout` (20 s if
  /// zero), so that an unresponsive address does not block the others. The caller must enforce the timeout of the last
  /// attempt.
  void dial(const std::string& host, std::uint16_t port, std::chrono::nanoseconds timeout = {});
  void dial_unix(const std::string& path);
  /// Cancels the dial. The callback is not called.
  void stop();
  /// Returns a timeout error that names the current step.
  std::string timed_out() const;
  /// After an error: true if an address was never asked, because this process lacked a socket or a local port.
  bool lacked_resources() const { return lacked_resources_; }
  Socket& socket() { return socket_; }

 private:
  using Endpoint = Socket::endpoint_type;
  void connect(std::size_t which);
  void end(std::string error);

  boost::asio::io_context& loop_;
  Socket socket_;
  boost::asio::steady_timer timer_;  // times out the connection attempt to the current address
  std::chrono::nanoseconds timeout_{};
  std::size_t trying_ = 0;
  Done done_;
  std::vector<Endpoint> endpoints_;
  std::vector<std::string> names_;  // the endpoints as shown in errors, such as "tcp 10.0.0.5:80"
  bool lacked_resources_ = false;
  std::string first_error_;
  std::string doing_ = "dial tcp";
};

}  // namespace io_real::net::http
