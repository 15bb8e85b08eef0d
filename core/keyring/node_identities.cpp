#include "core/keyring/node_identities.hpp"

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/keyring/root_keys.hpp"
#include "core/keyring/signer.hpp"

namespace core::keyring {

namespace json = boost::json;

json::object node_claims(const model::Node& node, Duration ttl, const Issuer& issuer, const std::string& token_id,
                         WallTime now) {
  const std::string pool(model::pool_named(node.node_pool));
  json::object out{{"nomad_node_id", node.id}, {"nomad_node_pool", pool}};
  if (!node.node_class.empty()) out["nomad_node_class"] = node.node_class;
  out["nomad_node_datacenter"] = node.datacenter;
  add_common_claims(out,
                    {.subject = fmt::format("node:{}:{}:{}:default", issuer.region, pool, node.id),
                     .audience = {std::string(own_audience)},
                     .ttl = ttl,
                     .issuer = issuer.url,
                     .token_id = token_id},
                    now);
  return out;
}

std::optional<NodeIdentity> node_identity(const state::State& state, std::string_view token, WallTime now) {
  Signer signer;
  return node_identity(signer, state, token, now);
}

std::optional<NodeIdentity> node_identity(Signer& signer, const state::State& state, std::string_view token,
                                          WallTime now) {
  const auto believed = believe(signer, state, token, now);
  if (!believed || !believed->text("sub").starts_with("node:")) return std::nullopt;
  NodeIdentity out{.node_id = believed->text("nomad_node_id"),
                   .node_pool = believed->text("nomad_node_pool"),
                   .node_class = believed->text("nomad_node_class"),
                   .datacenter = believed->text("nomad_node_datacenter"),
                   .key_id = believed->key_id,
                   .ends = believed->ends};
  if (out.node_id.empty()) return std::nullopt;
  return out;
}

Duration node_identity_ttl(const state::State& state, std::string_view node_pool) {
  const auto pool = state.row<state::NodePools>(std::string(model::pool_named(node_pool)));
  return pool != nullptr ? pool->node_identity_ttl : model::NodePool{}.node_identity_ttl;
}

bool is_renewal_due(const state::State& state, const NodeIdentity& identity, const model::Node& node, WallTime now) {
  const auto active = active_key(state);
  if (active == nullptr) return false;  // no key to sign a new identity with
  if (active->key_id != identity.key_id || identity.node_pool != model::pool_named(node.node_pool) ||
      identity.node_class != node.node_class || identity.datacenter != node.datacenter)
    return true;
  return identity.ends && *identity.ends - now < node_identity_ttl(state, node.node_pool) / 3;
}

bool is_shown_by(const state::State& state, const model::Node& node, std::string_view shown, WallTime now) {
  if (shown.find('.') == std::string_view::npos) return !node.secret_id.empty() && shown == node.secret_id;
  const auto identity = node_identity(state, shown, now);
  return identity && identity->node_id == node.id;
}

}  // namespace core::keyring
