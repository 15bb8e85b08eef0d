// Creates, replaces and uses the CA of a managed cluster. Each `secret` is unpredictable and used once.
#pragma once

#include <expected>
#include "core/state/state.hpp"

namespace core::trust {

inline constexpr Duration default_certificate_ttl = 90 * 24h;
inline constexpr Duration authority_replaced_after = 5 * 365 * 24h;

/// Null unless the cluster is managed.
inline state::Ref<model::ClusterTrust> trust_of(const state::State& state) {
  return state.row<state::ClusterTrusts>("trust");
}
/// "server.REGION.nomad" or "client.REGION.nomad".
std::string role_name(bool is_server, const std::string& region);
std::string key_id_of(std::string_view public_key);

/// Returns why this cannot be one of ClusterTrust::server_names, or "".
std::string server_name_problem(const std::string& name);
/// Returns why no CA should be created at this time, or "".
std::string clock_problem(WallTime now);
/// Adds a CA, which signs from now on. The earlier ones stay trusted until retire_old_authorities().
void add_authority(model::ClusterTrust& trust, std::string_view secret, WallTime now);
void retire_old_authorities(model::ClusterTrust& trust);
/// Gives the member a new certificate. Fails if the CA has no key.
std::expected<void, std::string> certify(const model::ClusterTrust& trust, model::ClusterMember& member,
                                         std::string_view secret, WallTime now);

/// Returns the management token for the CLI on a server, and links the member to it.
model::AclToken give_token(model::ClusterMember& server, const std::string& accessor_id, const std::string& secret_id,
                           WallTime now);

/// Returns the agent's name in the gossip name "NAME.REGION".
inline std::string_view machine_name(std::string_view gossip_name, const std::string& region) {
  return gossip_name.substr(0, gossip_name.rfind('.' + region));
}
/// Null if no server has this agent name.
state::Ref<model::ClusterMember> server_named(const state::State& state, std::string_view name);
/// Whether the cluster is managed, and the gossip member "NAME.REGION" is leaving it or is not one of its servers.
bool is_excluded(const state::State& state, std::string_view gossip_name);

}  // namespace core::trust
