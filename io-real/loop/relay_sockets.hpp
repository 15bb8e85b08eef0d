// The sockets by which tasks in a network of their own reach a service of the host (world::OpenRelaySocket).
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

/// All of it runs on the loop's thread. A connection holds one buffer each way, so a slow reader slows its writer.
class RelaySockets {
 public:
  explicit RelaySockets(boost::asio::io_context& loop);
  ~RelaySockets();

  /// False: no such socket is open. Connections that exist keep their address.
  bool redirect(const core::world::OpenRelaySocket& wanted);
  /// `socket` listens, and is closed here.
  void open(const core::world::OpenRelaySocket& wanted, int socket);
  void close(const core::world::CloseRelaySocket& gone);
  void close_all();

 private:
  class Socket;

  boost::asio::io_context& loop_;
  std::map<std::pair<std::string, std::string>, std::unique_ptr<Socket>> sockets_;  // by allocation and path
};

}  // namespace io_real::loop
