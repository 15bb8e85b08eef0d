// Writes the config entries of ingress and terminating gateways to Consul before a job is stored. As in Nomad, they are
// never removed. Internal to this folder.
#pragma once

#include <optional>

#include "core/api/call.hpp"

namespace core::api {

/// Returns nullopt once all entries are written. Otherwise returns an error, or the HTTP request that writes the next
/// entry. The handler runs again when Consul responds.
std::optional<Outcome> write_gateway_entries(const Call& call, const model::Job& job);

}  // namespace core::api
