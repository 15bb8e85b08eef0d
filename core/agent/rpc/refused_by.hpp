// Delays redialing a peer after either side rejected a connection. Otherwise Raft would redial at every heartbeat. Each
// consecutive rejection doubles the delay, up to a limit.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "core/base/address.hpp"
#include "core/base/backoff.hpp"
#include "core/base/time.hpp"

namespace core::agent {

class RefusedBy {
 public:
  static constexpr Duration first_pause = 250ms;
  static constexpr Duration longest_pause = 10s;  // limits the time to reconnect after a certificate is replaced

  void refused(Now now, const Address& peer, std::string why) {
    if (peers_.size() >= most_kept) peers_.clear();
    Peer& one = peers_[peer];
    one.pause = base::Backoff{first_pause, longest_pause}.next(one.pause);
    one.until = now.instant + one.pause;
    one.why = std::move(why);
  }
  /// Resets the backoff after a successful connection.
  void accepted(const Address& peer) { peers_.erase(peer); }
  /// Resets all backoffs. Call when this agent's certificate changes.
  void clear() { peers_.clear(); }

  /// Returns the reason for the backoff, or an empty string if the peer may be dialed.
  std::string why_not_yet(Now now, const Address& peer) const {
    const auto found = peers_.find(peer);
    return found == peers_.end() || found->second.until <= now.instant ? std::string{} : found->second.why;
  }

 private:
  static constexpr std::size_t most_kept = 1024;
  struct Peer {
    Duration pause{};
    Instant until;
    std::string why;
  };
  std::map<Address, Peer> peers_;
};

}  // namespace core::agent
