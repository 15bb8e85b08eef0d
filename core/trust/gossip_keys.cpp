#include "core/trust/gossip_keys.hpp"

#include "core/trust/authority.hpp"

namespace core::trust {

void set_gossip_keys(model::ClusterTrust& trust, std::vector<std::string> keys) {
  check(!keys.empty(), "a keyring has a primary key");
  trust.gossip_key = keys.front();
  trust.gossip_keyring = std::move(keys);
}

state::Ref<model::ClusterMember> leaving_server(const state::State& state) {
  if (const auto trust = trust_of(state))
    for (const std::string& key_id : trust->servers)
      if (auto server = state.row<state::ClusterMembers>(key_id); server != nullptr && server->leaving) return server;
  return nullptr;
}

bool may_have_gossip_keys(const state::State& state, const std::string& key_id) {
  const auto member = state.row<state::ClusterMembers>(key_id);
  return member != nullptr && member->server && !member->leaving;
}

}  // namespace core::trust
