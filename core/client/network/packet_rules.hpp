// Rules of the host's packet filter that CNI plugins have made for an allocation.
//
// Plugins remove their own; but one that was killed while it did so does not find the rest the next time. Their chains
// are named for a digest of the network's name and the allocation's id.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "core/world/work.hpp"

namespace core::client {

/// Asks for that digest and for all rules.
world::RunProgram list_rules(const std::string& network, const std::string& alloc_id);
/// What `iptables-restore --noflush` is to be told so that nothing of the allocation is left; "": nothing is there.
std::string removal_of_rules(std::string_view listed);

/// Asks for all rules, and then for the namespaces and addresses that are in use.
world::RunProgram list_rules_and_users();
/// The allocations that have rules for the bridge, but neither a namespace nor an address. One of another client on
/// this machine has both, or at least its address.
std::set<std::string> allocs_with_stale_rules(std::string_view listed);

}  // namespace core::client
