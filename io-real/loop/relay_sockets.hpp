// Proxy sockets that let tasks in a network namespace reach a service on the host (world::OpenRelaySocket).
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "core/world/work.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::loop {

/// Runs on the loop's thread. A connection has one buffer per direction, so a slow reader applies backpressure.
class RelaySockets {
 public:
  explicit RelaySockets(boost::asio::io_context& loop);
  ~RelaySockets();

  /// Changes the target address for new connections. Returns false if the socket is not open.
  bool redirect(const core::world::OpenRelaySocket& wanted);
  /// Takes ownership of the listening `socket`.
  void open(const core::world::OpenRelaySocket& wanted, int socket);
  void close(const core::world::CloseRelaySocket& gone);
  void close_all();

 private:
  class Socket;

  boost::asio::io_context& loop_;
  std::map<std::pair<std::string, std::string>, std::unique_ptr<Socket>> sockets_;  // keyed by allocation ID and path
};

}  // namespace io_real::loop
