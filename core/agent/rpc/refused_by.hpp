// Peers that have refused this agent's connections, or that it has refused. Raft would dial them again at each
// heartbeat: each refusal in a row makes the pause before the next attempt longer, up to a limit.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "core/base/address.hpp"
#include "core/base/time.hpp"

namespace core::agent {

class RefusedBy {
 public:
  static constexpr Duration first_pause = 250ms;
  static constexpr Duration longest_pause = 10s;  // so long an operator waits at most after a certificate was replaced

  void refused(Now now, const Address& peer, std::string why) {
    if (peers_.size() >= most_kept) peers_.clear();
    Peer& one = peers_[peer];
    one.pause = one.pause == Duration{} ? first_pause : std::min(2 * one.pause, longest_pause);
    one.until = now.instant + one.pause;
    one.why = std::move(why);
  }
  /// It speaks with us.
  void accepted(const Address& peer) { peers_.erase(peer); }
  /// This agent shows another certificate: all may think otherwise.
  void clear() { peers_.clear(); }

  /// Why it is not dialled yet; empty: it may be.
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
