// API routes of a managed cluster.
#pragma once

#include "core/api/call.hpp"
#include "core/api/route.hpp"

namespace core::api::cluster {

std::span<const Route> routes();

// joining.cpp: these need no ACL token.
Outcome read_authorities(Call& call);
Outcome join(Call& call);
Outcome readmit(Call& call);
Outcome read_credentials(Call& call);

// gossip_keyring.cpp: returns `wanted` unless the state holds the keys.
Outcome change_gossip_keys(Call& call, GossipKeys wanted);

// leaving.cpp
Outcome remove_member(Call& call);

}  // namespace core::api::cluster
