// Node identities: JWTs that authenticate clients, signed by the active root key.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/keyring/identities.hpp"
#include "core/state/state.hpp"

namespace core::keyring {

/// Returns the claims of a node identity. It never expires if `ttl` is zero.
boost::json::object node_claims(const model::Node& node, Duration ttl, const Issuer& issuer,
                                const std::string& token_id, WallTime now);

struct NodeIdentity {
  std::string node_id;
  std::string node_pool;
  std::string node_class;
  std::string datacenter;
  std::string key_id;            // ID of the signing root key
  std::optional<WallTime> ends;  // unset if the identity never expires
};
/// Returns nullopt unless the token is an unexpired node identity signed by a root key.
std::optional<NodeIdentity> node_identity(const state::State& state, std::string_view token, WallTime now);
std::optional<NodeIdentity> node_identity(Signer& signer, const state::State& state, std::string_view token,
                                          WallTime now);

/// Returns the TTL of the node identities in this node pool.
Duration node_identity_ttl(const state::State& state, std::string_view node_pool);
/// Whether the identity needs renewal: it expires soon, has outdated claims, or was signed by a key that is no longer
/// active.
bool is_renewal_due(const state::State& state, const NodeIdentity& identity, const model::Node& node, WallTime now);

/// Whether `shown` is this node's secret or identity.
bool is_shown_by(const state::State& state, const model::Node& node, std::string_view shown, WallTime now);

}  // namespace core::keyring
