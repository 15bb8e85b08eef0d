// Decides when a silent connection is pinged, replaced or closed. SilenceWatch has the times of one connection. This
// class adds the limits of the configuration, and remembers the peers whose connections keep failing.
#pragma once

#include <map>

#include "core/agent/rpc/connection.hpp"
#include "core/base/address.hpp"
#include "core/base/time.hpp"

namespace core::agent {

class SilenceJudge {
 public:
  /// These are explained in Transport::Config.
  struct Limits {
    Duration call_timeout;
    Duration keepalive;
    Duration region_patience;
  };
  enum class Verdict { ping, replace, close };

  explicit SilenceJudge(Limits limits) : limits_(limits) {}

  /// When the connection needs a verdict, unless it shows a sign of life first.
  Instant due_at(Instant now, const RpcConnection& connection, bool is_other_region) const;
  /// What to do with a connection that is due.
  static Verdict verdict(const RpcConnection& connection);

  /// Call when a connection to this peer was lost in its handshake, or replaced for its silence.
  void failed(const Address& peer);
  void heard(const Address& peer) { failures_.erase(peer); }
  bool is_failing(const Address& peer) const { return failures_.contains(peer); }

 private:
  Limits limits_;
  std::map<Address, unsigned> failures_;  // connections in a row that brought no sign of life
};

}  // namespace core::agent
