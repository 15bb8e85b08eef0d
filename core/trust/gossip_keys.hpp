// The gossip keys in the state of a managed cluster. All keys here are in base64.
#pragma once

#include "core/state/state.hpp"

namespace core::trust {

/// The first feature level at which the state holds the keyring.
inline constexpr std::uint32_t level_of_gossip_keys = 6;

/// `keys` is not empty, and begins with the primary.
void set_gossip_keys(model::ClusterTrust& trust, std::vector<std::string> keys);

/// Returns a server that is being removed, or null. It may still get the log, so no key may be added meanwhile.
state::Ref<model::ClusterMember> leaving_server(const state::State& state);

/// Whether the machine with this key is a server that is not being removed.
bool may_have_gossip_keys(const state::State& state, const std::string& key_id);

}  // namespace core::trust
