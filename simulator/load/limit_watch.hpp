// Notices a server that takes no more connections from this address. It gives no reason: it closes each further one at
// once, and goes on serving the others. A server that ends closes those, too.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/base/address.hpp"
#include "core/base/time.hpp"

namespace simulator::load {

class LimitWatch {
 public:
  /// The first bytes have come on a connection.
  void answered(const core::Address& server) { ++servers_[server].answered; }
  /// This side has closed such a connection.
  void given_up(const core::Address& server) { --servers_[server].answered; }
  /// The server has closed a connection that was opened at `opened`.
  void closed(core::WallTime now, const core::Address& server, core::WallTime opened, bool was_answered);
  /// What the operator has to change; empty while no server is at its limit.
  std::string verdict(core::WallTime now) const;

 private:
  struct Server {
    std::uint64_t answered = 0;  // connections that are open
    core::WallTime turned_away;  // the first time since it last closed an answered connection
    core::WallTime last_loss{0};
  };
  std::map<core::Address, Server> servers_;
};

}  // namespace simulator::load
