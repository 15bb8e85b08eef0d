// Takes connections at the Unix socket of a task.
#pragma once

#include <functional>
#include <memory>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>

namespace io_real::net::http {

/// Until the last owner lets go of it.
class TaskListener : public std::enable_shared_from_this<TaskListener> {
 public:
  using Socket = boost::asio::generic::stream_protocol::socket;

  /// `socket` listens; it is closed with this.
  TaskListener(boost::asio::io_context& loop, int socket, std::function<void(Socket)> accepted);
  void start() { accept(); }

 private:
  void accept();

  boost::asio::local::stream_protocol::acceptor acceptor_;
  boost::asio::steady_timer retry_;
  std::function<void(Socket)> accepted_;
};

}  // namespace io_real::net::http
