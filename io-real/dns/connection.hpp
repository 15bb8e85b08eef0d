// A TCP connection that carries DNS messages, each after its length (RFC 7766). Queries may be pipelined.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

namespace io_real::dns {

/// It stays open while it reads or writes, or while a query that awaits its response holds a reference.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  using Received = std::function<void(Connection&, std::string_view message)>;

  Connection(boost::asio::ip::tcp::socket socket, Received received);
  void start();
  void send(std::string_view message);
  void close();

 private:
  void extend_deadline();
  void read();
  void write();

  boost::asio::ip::tcp::socket socket_;
  boost::asio::steady_timer idle_;
  Received received_;
  std::array<char, 1024> chunk_{};
  std::string input_;
  std::string writing_;
  std::string queued_;
};

}  // namespace io_real::dns
