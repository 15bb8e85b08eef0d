// Node identities: tokens by which clients show which node they are, signed by the active root key.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/keyring/identities.hpp"
#include "core/state/state.hpp"

namespace core::keyring {

/// What a node's identity says. Without a `ttl` it has no end.
boost::json::object node_claims(const model::Node& node, Duration ttl, const Issuer& issuer,
                                const std::string& token_id, WallTime now);

struct NodeIdentity {
  std::string node_id;
  std::string node_pool;
  std::string node_class;
  std::string datacenter;
  std::string key_id;            // of the root key that has signed it
  std::optional<WallTime> ends;  // nothing: never
};
/// Of a token that is a node's, of now, and signed by one of our keys. Nothing: it is none.
std::optional<NodeIdentity> node_identity(const state::State& state, std::string_view token, WallTime now);
std::optional<NodeIdentity> node_identity(Signer& signer, const state::State& state, std::string_view token,
                                          WallTime now);

/// How long identities of this pool's nodes are valid.
Duration node_identity_ttl(const state::State& state, std::string_view node_pool);
/// Whether the node is to have another one: this one ends soon, says what is no longer so, or is signed by a key that
/// is not the active one any more.
bool is_renewal_due(const state::State& state, const NodeIdentity& identity, const model::Node& node, WallTime now);

/// Whether `shown`, a node's secret or an identity, is this node's.
bool is_shown_by(const state::State& state, const model::Node& node, std::string_view shown, WallTime now);

}  // namespace core::keyring
