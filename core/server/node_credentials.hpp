// Whether whoever calls is the client of a node. It shows the node's secret, as clients of older releases do, or an
// identity that a leader has signed for the node.
//
// A signature is looked at once: the identity that a node last showed is remembered, so that a heartbeat costs no more
// than comparing it.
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
  /// Null: it is not the node's, or no longer valid. It counts until the next call.
  const keyring::NodeIdentity* identity(const state::State& state, const model::Node& node, std::string_view shown,
                                        WallTime now);
  /// Why the caller is refused, or nothing when it is the node's client.
  std::optional<wire::rpc::Failure> refusal(const state::State& state, const model::Node& node, std::string_view shown,
                                            WallTime now);

 private:
  struct Known {
    std::string token;
    keyring::NodeIdentity identity;
  };
  keyring::Signer signer_;
  std::unordered_map<std::string, Known> known_;  // by node; its order decides nothing
  std::size_t sweep_at_ = 64;                     // then those of nodes that are gone are forgotten
};

}  // namespace core::server
