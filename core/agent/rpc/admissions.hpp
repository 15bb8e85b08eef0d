// In a managed cluster, decides which peers may use RPC, also again for open connections when the trust changes.
#pragma once

#include "core/agent/halves/server_half.hpp"
#include "core/trust/credentials.hpp"

namespace core::agent {

class Admissions {
 public:
  using Hooks = parts::Hooks<>;
  Admissions(const Config& config, const ServerHalf& server)
      : server_(server), own_(trust::parse_credentials(config.credentials)) {}

  /// Empty unless the cluster is managed.
  const std::optional<trust::Credentials>& own() const { return own_; }
  void replace(trust::Credentials credentials) { own_ = std::move(credentials); }

  /// Returns the event with the cluster's verdict in place of the shell's.
  world::StreamSecured judge(const world::StreamSecured& event);
  void forget(world::StreamId stream) { peers_.erase(stream); }
  /// Returns the verdicts on peers that were admitted and no longer are.
  std::vector<world::StreamSecured> review();

 private:
  world::StreamSecured verdict(world::StreamId stream, const trust::Peer& peer) const;

  const ServerHalf& server_;
  std::optional<trust::Credentials> own_;
  std::map<world::StreamId, trust::Peer> peers_;
  std::pair<std::uint64_t, std::uint64_t> reviewed_at_;  // the indexes of the credentials and of the state's trust
};

}  // namespace core::agent
