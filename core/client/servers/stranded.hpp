// Finds allocations that cannot work on this node any more, through no fault of their own. The client reports them, and
// the servers replace them.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/model/allocation.hpp"
#include "core/world/host.hpp"

namespace core::client {

class AllocRunner;

/// Whether the allocation waits for a start that another node could make. No task starts on an impaired node.
bool could_start_elsewhere(const model::Allocation& alloc);

/// Whether a task has waited too long for its container engine, and the allocation can move without a loss: it could
/// start elsewhere, none of its containers may still run, and it keeps no data on this node.
bool has_lost_its_engine(const AllocRunner& runner);

/// The addresses of all the host's interfaces, also of those that the node does not offer.
std::set<std::string> addresses_of(const world::HostFingerprinted& host);

/// Whether a long-running allocation has a port on none of these addresses, so that nobody can reach it.
bool has_lost_its_address(const model::Allocation& alloc, const std::set<std::string>& addresses);

/// Whether a long-running allocation has a port whose host network is now at other addresses. `offered` is by name.
bool is_on_wrong_network(const model::Allocation& alloc, const std::map<std::string, std::set<std::string>>& offered);

}  // namespace core::client
