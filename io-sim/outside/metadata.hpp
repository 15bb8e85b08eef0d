// The instance metadata service of a machine's cloud, at the standard link-local address.
#pragma once

#include "core/world/calls.hpp"
#include "io-sim/host/agent_link.hpp"

namespace io_sim {

/// Counts every request to the address in World::metadata_requests. Returns false if the URL has another address or the
/// machine is in no cloud.
bool call_metadata(AgentLink& link, const core::world::CallHttp& call);

}  // namespace io_sim
