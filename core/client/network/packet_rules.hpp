// Rules of the host's packet filter that CNI plugins have made for an allocation.
//
// Plugins remove their own; but one that was killed while it did so does not find the rest the next time. Their chains
// are named for a digest of the network's name and the allocation's id.
#pragma once

#include <string>
#include <string_view>

#include "core/world/work.hpp"

namespace core::client {

/// Asks for that digest and for all rules.
world::RunProgram list_rules(const std::string& network, const std::string& alloc_id);
/// What `iptables-restore --noflush` is to be told so that nothing of the allocation is left; "": nothing is there.
std::string removal_of_rules(std::string_view listed);

}  // namespace core::client
