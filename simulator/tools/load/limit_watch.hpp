// Detects that a server has reached its limit of connections from this machine. Such a server closes each new
// connection immediately but keeps serving the existing ones. A server that is shutting down differs in that it also
// closes the existing connections, one that is still restoring its state in that it serves none, and one that has
// restarted in that it answers new connections.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/base/address.hpp"
#include "core/base/time.hpp"

namespace simulator::load {

class LimitWatch {
 public:
  /// Call when the first bytes arrive on a connection.
  void answered(const core::Address& server) { ++servers_[server].answered; }
  /// The same, and withdraws the suspicion of a limit if the connection was `opened` after the server closed another.
  void answered(const core::Address& server, core::WallTime opened);
  /// Call when the client closes a connection that had received data.
  void given_up(const core::Address& server) { --servers_[server].answered; }
  /// Call when the server closes a connection. `was_answered` is true if the connection had received data.
  void closed(core::WallTime now, const core::Address& server, core::WallTime opened, bool was_answered);
  /// Returns advice for the operator, or an empty string if no server is at its limit.
  std::string verdict(core::WallTime now) const;

 private:
  struct Server {
    std::uint64_t answered = 0;  // open connections that have received data
    // time of the first rejected connection since the server last accepted one, or closed one that had received data
    core::WallTime turned_away;
    core::WallTime last_loss{0};
  };
  std::map<core::Address, Server> servers_;
};

}  // namespace simulator::load
