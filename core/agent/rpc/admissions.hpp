// In a managed cluster, decides which peers may use RPC, also again for open connections when the trust changes.
//
// It also notes the generations that peers show. A server of an older or rival one is not dialled. If it calls, it has
// only a client's rights, which suffice to renew its certificate once it has given up its state.
#pragma once

#include <array>
#include "core/agent/halves/server_half.hpp"
#include "core/trust/credentials.hpp"

namespace core::agent {

class Admissions {
 public:
  using Hooks = parts::Hooks<>;
  Admissions(const Config& config, const ServerHalf& server);

  /// A generation, and how this machine knows of it.
  struct Meeting {
    model::ClusterGeneration generation;
    std::string source;
  };

  /// Empty unless the cluster is managed.
  const std::optional<trust::Credentials>& own() const { return own_; }
  void replace(trust::Credentials credentials);
  /// Whether own() has changed in a handshake since the last call, and must be stored.
  bool take_news() { return std::exchange(has_news_, false); }
  /// The generation of this machine's certificate.
  const model::ClusterGeneration& certified() const { return certified_; }
  /// The generation that forbids a server with a state of `own` to go on, if this machine knows one.
  std::optional<Meeting> successor_of(const model::ClusterGeneration& own) const;

  /// Returns the event with the cluster's verdict in place of the shell's.
  world::StreamSecured judge(const world::StreamSecured& event);
  /// The ID of the key that the peer has proved, or "".
  std::string key_id_on(world::StreamId stream) const {
    return peers_.contains(stream) ? peers_.at(stream).peer.key_id : "";
  }
  bool is_revoked_on(world::StreamId stream) const;
  void forget(world::StreamId stream) { peers_.erase(stream); }
  /// Returns the verdicts on peers that were admitted and no longer are.
  std::vector<world::StreamSecured> review();

 private:
  struct Admitted {
    trust::Peer peer;
    std::vector<std::string> names{};    // of the first verdict
    std::uint64_t shown_generation = 0;  // by this machine
  };

  std::expected<std::string, std::string> role_of(const trust::Peer& peer) const;
  /// The generation whose servers this machine obeys. Its ID is empty until this machine belongs to it.
  model::ClusterGeneration obeyed() const;
  void meet(const trust::Peer& peer);
  void learn_server(const trust::Peer& peer);
  world::StreamSecured verdict(world::StreamId stream, const trust::Peer& peer) const;

  const ServerHalf& server_;
  std::optional<trust::Credentials> own_;
  model::ClusterGeneration certified_;
  Meeting met_;  // the last newer or rival generation that a peer has shown
  bool has_news_ = false;
  std::map<world::StreamId, Admitted> peers_;
  // The indexes of the credentials and of the state's trust, and the newest generation.
  std::array<std::uint64_t, 3> reviewed_at_{};
};

}  // namespace core::agent
