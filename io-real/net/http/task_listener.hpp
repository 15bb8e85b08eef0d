// Accepts connections on a task's Unix socket.
#pragma once

#include <functional>
#include <memory>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>

namespace io_real::net::http {

/// Listens until it is destroyed.
class TaskListener : public std::enable_shared_from_this<TaskListener> {
 public:
  using Socket = boost::asio::generic::stream_protocol::socket;

  /// Takes ownership of the listening `socket`.
  TaskListener(boost::asio::io_context& loop, int socket, std::function<void(Socket)> accepted);
  void start() { accept(); }

 private:
  void accept();

  boost::asio::local::stream_protocol::acceptor acceptor_;
  boost::asio::steady_timer retry_;
  std::function<void(Socket)> accepted_;
};

}  // namespace io_real::net::http
