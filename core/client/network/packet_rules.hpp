// Finds and removes the iptables rules that CNI plugins created for an allocation.
//
// Plugins normally remove their own rules. If a plugin is killed during cleanup, however, it does not find the
// remaining rules on its next run. This code finds them by their chain names, which contain a digest of the network
// name and the allocation ID.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "core/world/work.hpp"

namespace core::client {

/// Returns a command that prints the SHA-512 digest used in the allocation's chain names, followed by all iptables
/// rules.
world::RunProgram list_rules(const std::string& network, const std::string& alloc_id);
/// Returns the input for `iptables-restore --noflush` that removes the allocation's rules, or "" if there are none.
std::string removal_of_rules(std::string_view listed);

/// Returns a command that prints the rules, followed by the namespaces and addresses in use.
world::RunProgram list_rules_and_users();
/// Returns the IDs of allocations that have bridge rules but neither a namespace nor an assigned address. This excludes
/// allocations of other clients on this machine, because they have an address.
std::set<std::string> allocs_with_stale_rules(std::string_view listed);

}  // namespace core::client
