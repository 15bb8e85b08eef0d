// Authenticates a node's client. The client presents either the node secret, as older releases do, or a node identity
// signed by a leader.
//
// Each node's last identity is cached, so a signature is verified once and a heartbeat costs only a string comparison.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "core/keyring/node_identities.hpp"
#include "core/keyring/signer.hpp"
#include "core/wire/rpc/messages.hpp"

namespace core::server {

class NodeCredentials {
 public:
  /// `signatures` may be null.
  explicit NodeCredentials(keyring::KnownSignatures* signatures = nullptr) : signer_(signatures) {}

  /// Signs the identities of nodes.
  keyring::Signer& signer() { return signer_; }
  /// Returns null if the identity is not this node's or is no longer valid. The result is valid until the next call.
  const keyring::NodeIdentity* identity(const state::State& state, const model::Node& node, std::string_view shown,
                                        WallTime now);
  /// Returns a failure unless the caller is the node's client.
  std::optional<wire::rpc::Failure> refusal(const state::State& state, const model::Node& node, std::string_view shown,
                                            WallTime now);

 private:
  struct Known {
    std::string token;
    keyring::NodeIdentity identity;
  };
  keyring::Signer signer_;
  std::unordered_map<std::string, Known> known_;  // by node ID; nothing depends on the iteration order
  std::size_t sweep_at_ = 64;                     // cache size at which deleted nodes are evicted
};

}  // namespace core::server
